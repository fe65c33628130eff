package provider

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/mapdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

const defaultFileName = "template.yaml"

// cluster is the resource quorate_cluster. It plans in cluster_plan.go and applies in cluster_apply.go.
type cluster struct{ *session }

type clusterModel struct {
	Template          types.String   `tfsdk:"template"`
	Files             types.Map      `tfsdk:"files"`
	FileName          types.String   `tfsdk:"file_name"`
	AllowUnprotected  types.Bool     `tfsdk:"allow_unprotected"`
	Timeouts          timeouts.Value `tfsdk:"timeouts"`
	ID                types.String   `tfsdk:"id"`
	Name              types.String   `tfsdk:"name"`
	Generation        types.Int64    `tfsdk:"generation"`
	TalosVersion      types.String   `tfsdk:"talos_version"`
	KubernetesVersion types.String   `tfsdk:"kubernetes_version"`
	ExpiresAt         types.String   `tfsdk:"expires_at"`
	Effects           types.List     `tfsdk:"effects"`
}

func (cluster) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = "quorate_cluster"
}

func (cluster) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema.Description = "A cluster, as a template describes it."
	// A plan may keep the prior value of an omitted argument only if it is computed, as files and file_name are.
	resp.Schema.Attributes = map[string]schema.Attribute{
		"template": schema.StringAttribute{Required: true, Description: "The cluster template, as YAML."},
		"files": schema.MapAttribute{
			Optional: true, Computed: true, ElementType: types.StringType, Default: mapdefault.StaticValue(fileMap(nil)),
			Description: "Contents of the files that the template references, by path.",
		},
		"file_name": schema.StringAttribute{
			Optional: true, Computed: true, Default: stringdefault.StaticString(defaultFileName),
			Description: "The template's name in error messages.",
		},
		"allow_unprotected":  schema.BoolAttribute{Optional: true, Description: "Upgrades or deletes the cluster without a verified backup."},
		"id":                 schema.StringAttribute{Computed: true},
		"name":               schema.StringAttribute{Computed: true, Description: "The name in the template. Unknown until the cluster exists."},
		"generation":         schema.Int64Attribute{Computed: true, Description: "Increases with each change to the cluster's spec."},
		"talos_version":      schema.StringAttribute{Computed: true},
		"kubernetes_version": schema.StringAttribute{Computed: true},
		"expires_at":         schema.StringAttribute{Computed: true, Description: "When the template's ttl deletes the cluster. Null without one."},
		"effects": schema.ListAttribute{
			Computed: true, ElementType: types.StringType,
			Description: "What the last change needed consent for. Approving a plan consents to the effects that it shows here, and to no others.",
		},
	}
	resp.Schema.Blocks = map[string]schema.Block{
		"timeouts": timeouts.Block(ctx, timeouts.Opts{Create: true, Update: true, Delete: true}),
	}
}

func (cluster) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	resource.ImportStatePassthroughID(ctx, path.Root("name"), req, resp)
}

// Read exports the template only for an import, because an export shows secrets that others put in patches.
// The plan finds drift with the server's preview, which redacts them.
func (c cluster) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var m clusterModel
	if failed(&resp.Diagnostics, req.State.Get(ctx, &m)) {
		return
	}
	c.inState.Store(m.key(), true)
	c.refreshed.Store(m.key(), true)
	summary := "Cannot read cluster " + m.Name.ValueString()
	found, err := c.find(ctx, m)
	// The plan of a cluster that can only be previewed uses the state as it is. An import has none yet.
	if (errors.Is(err, errOnlyPreviewed) && !m.Template.IsNull()) || reported(&resp.Diagnostics, summary, err) {
		return
	}
	if found == nil {
		if !m.ExpiresAt.IsNull() {
			warn(&resp.Diagnostics, "Cluster "+m.Name.ValueString()+" had a lifetime, and is gone",
				"An apply creates it again, without its data and with a new lifetime. To prevent that, remove it from the configuration.")
		}
		resp.State.RemoveResource(ctx)
		return
	}
	if m.Template.IsNull() {
		exported, err := c.api.ExportTemplateWithResponse(ctx, c.tenant, found.Name, nil)
		if reported(&resp.Diagnostics, summary, err) {
			return
		}
		m.Template, m.Files = types.StringValue(exported.JSON200.Template), fileMap(exported.JSON200.Files)
		m.FileName = types.StringValue(defaultFileName)
	}
	m.observe(found)
	resp.Diagnostics.Append(resp.State.Set(ctx, m)...)
	if id := pendingOperation(ctx, req.Private, &resp.Diagnostics); id != "" {
		isSettled, err := c.isSettled(ctx, id)
		if !reported(&resp.Diagnostics, summary, err) && isSettled {
			setPendingOperation(ctx, resp.Private, "", &resp.Diagnostics)
		}
	}
}

var errOnlyPreviewed = errors.New("Your role may preview this cluster, but not change it.")

// isOnlyPreviewed reports whether the cluster is hidden from the caller, apart from its preview.
func (c cluster) isOnlyPreviewed(name string) bool {
	return c.previewerScope != nil && !slices.ContainsFunc(*c.previewerScope, func(scope string) bool {
		prefix, isPrefix := strings.CutSuffix(scope, "*")
		return scope == name || (isPrefix && strings.HasPrefix(name, prefix))
	})
}

// find returns nil if the cluster was deleted, even if another one has its name now.
func (c cluster) find(ctx context.Context, m clusterModel) (*api.Cluster, error) {
	// The server answers for a hidden cluster as for a deleted one.
	if c.isOnlyPreviewed(m.Name.ValueString()) {
		return nil, errOnlyPreviewed
	}
	found, err := c.api.GetClusterWithResponse(ctx, c.tenant, m.Name.ValueString(), nil)
	switch {
	case api.HasCode(err, "CLUSTER_NOT_FOUND"):
		return nil, nil
	case err != nil:
		return nil, err
	case !m.ID.IsNull() && m.ID.ValueString() != found.JSON200.Id:
		return nil, nil
	}
	return found.JSON200, nil
}

func (m clusterModel) key() stateKey { return stateKey{"cluster", m.Name.ValueString()} }

func (m *clusterModel) observe(found *api.Cluster) {
	m.ID, m.Name = types.StringValue(found.Id), types.StringValue(found.Name)
	m.Generation = types.Int64Value(int64(found.Generation))
	m.TalosVersion, m.KubernetesVersion = types.StringValue(found.TalosVersion), types.StringValue(found.KubernetesVersion)
	m.ExpiresAt = types.StringNull()
	if found.ExpiresAt != nil {
		m.ExpiresAt = types.StringValue(found.ExpiresAt.Format(time.RFC3339))
	}
}

func fileMap(files map[string]string) types.Map {
	values := map[string]attr.Value{}
	for name, content := range files {
		values[name] = types.StringValue(content)
	}
	return types.MapValueMust(types.StringType, values)
}
