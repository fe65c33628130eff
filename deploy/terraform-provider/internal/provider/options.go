package provider

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// options is the data source quorate_options.
type options struct{ *session }

type optionsModel struct {
	Providers     []string              `tfsdk:"providers"`
	Sizes         map[string]sizeOption `tfsdk:"sizes"`
	TalosVersions []versionOption       `tfsdk:"talos_versions"`
}

type sizeOption struct {
	Description    string   `tfsdk:"description"`
	Machines       int      `tfsdk:"machines"`
	CPUs           int      `tfsdk:"cpus"`
	MemoryBytes    int      `tfsdk:"memory_bytes"`
	DiskBytes      int      `tfsdk:"disk_bytes"`
	EtcdQuotaBytes int      `tfsdk:"etcd_quota_bytes"`
	TalosVersions  []string `tfsdk:"talos_versions"`
}

type versionOption struct {
	Version    string      `tfsdk:"version"`
	Kubernetes minorRange  `tfsdk:"kubernetes"`
	Managed    *minorRange `tfsdk:"managed_kubernetes"`
}

type minorRange struct {
	Min string `tfsdk:"min"`
	Max string `tfsdk:"max"`
}

func (options) Metadata(_ context.Context, _ datasource.MetadataRequest, resp *datasource.MetadataResponse) {
	resp.TypeName = "quorate_options"
}

func (options) Schema(_ context.Context, _ datasource.SchemaRequest, resp *datasource.SchemaResponse) {
	text, number := schema.StringAttribute{Computed: true}, schema.Int64Attribute{Computed: true}
	minors := map[string]schema.Attribute{"min": text, "max": text}
	resp.Schema.Description = "The sizes, versions and providers that are available for new clusters."
	resp.Schema.Attributes = map[string]schema.Attribute{
		"providers": schema.ListAttribute{Computed: true, ElementType: types.StringType, Description: "Values for ControlPlane.managed.provider."},
		"sizes": schema.MapNestedAttribute{Computed: true, Description: "Control-plane sizes by name.", NestedObject: schema.NestedAttributeObject{
			Attributes: map[string]schema.Attribute{
				"description": text, "machines": number, "cpus": number,
				"memory_bytes": number, "disk_bytes": number, "etcd_quota_bytes": number,
				"talos_versions": schema.ListAttribute{Computed: true, ElementType: types.StringType},
			},
		}},
		"talos_versions": schema.ListNestedAttribute{Computed: true, Description: "Oldest first.", NestedObject: schema.NestedAttributeObject{
			Attributes: map[string]schema.Attribute{
				"version":            text,
				"kubernetes":         schema.SingleNestedAttribute{Computed: true, Attributes: minors, Description: "Inclusive range of minor versions."},
				"managed_kubernetes": schema.SingleNestedAttribute{Computed: true, Attributes: minors, Description: "The range for managed control planes; null if none can be created."},
			},
		}},
	}
}

func (o options) Read(ctx context.Context, _ datasource.ReadRequest, resp *datasource.ReadResponse) {
	found, err := o.api.GetOptionsWithResponse(ctx, nil)
	if reported(&resp.Diagnostics, "Cannot read quorate_options", err) {
		return
	}
	model := optionsModel{Providers: found.JSON200.Providers, Sizes: map[string]sizeOption{}, TalosVersions: []versionOption{}}
	for _, s := range found.JSON200.Sizes {
		model.Sizes[s.Name] = sizeOption{s.Description, s.Machines, s.Cpus, s.MemoryBytes, s.DiskBytes, s.EtcdQuotaBytes, s.TalosVersions}
	}
	for _, v := range found.JSON200.TalosVersions {
		option := versionOption{Version: v.Version, Kubernetes: minorRange{v.Kubernetes.Min, v.Kubernetes.Max}}
		if v.Managed != nil {
			option.Managed = &minorRange{v.Managed.Min, v.Managed.Max}
		}
		model.TalosVersions = append(model.TalosVersions, option)
	}
	resp.Diagnostics.Append(resp.State.Set(ctx, model)...)
}
