package provider

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// serviceAddresses is the data source quorate_service_addresses.
type serviceAddresses struct{ *session }

type serviceAddressesModel struct {
	Cluster   string   `tfsdk:"cluster"`
	Addresses []string `tfsdk:"addresses"`
	MetalLB   *string  `tfsdk:"metallb"`
}

func (serviceAddresses) Metadata(_ context.Context, _ datasource.MetadataRequest, resp *datasource.MetadataResponse) {
	resp.TypeName = "quorate_service_addresses"
}

func (serviceAddresses) Schema(_ context.Context, _ datasource.SchemaRequest, resp *datasource.SchemaResponse) {
	resp.Schema.Description = "The addresses that a cluster got for features.serviceAddresses in its template."
	resp.Schema.Attributes = map[string]schema.Attribute{
		"cluster":   schema.StringAttribute{Required: true},
		"addresses": schema.ListAttribute{Computed: true, ElementType: types.StringType, Description: "Oldest first."},
		"metallb":   schema.StringAttribute{Computed: true, Description: "The MetalLB objects, as YAML. Null without an address, or a pool that can announce it."},
	}
}

func (s serviceAddresses) Read(ctx context.Context, req datasource.ReadRequest, resp *datasource.ReadResponse) {
	var m serviceAddressesModel
	if failed(&resp.Diagnostics, req.Config.Get(ctx, &m)) {
		return
	}
	found, err := s.api.GetServiceAddressesWithResponse(ctx, s.tenant, m.Cluster, nil)
	if reported(&resp.Diagnostics, "Cannot read the service addresses of cluster "+m.Cluster, err) {
		return
	}
	m.Addresses, m.MetalLB = []string{}, found.JSON200.Metallb
	for _, item := range found.JSON200.Items {
		m.Addresses = append(m.Addresses, item.Address)
	}
	resp.Diagnostics.Append(resp.State.Set(ctx, m)...)
}
