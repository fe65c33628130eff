// Package provider maps Terraform's resources to Quorate's API. All rules and defaults stay in the server.
package provider

import (
	"context"
	"net/url"
	"os"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"quorate/terraform-provider/internal/api"
)

// session is the configured connection. Configure fills it in before any resource calls the API.
type session struct {
	api    *api.ClientWithResponses
	tenant string
	// The server's URL, and the caller's own tenant.
	endpoint, home string
	// The name of the token or user.
	caller string
	// The clusters and prefixes of a limited role that may also preview all other clusters. Nil for other callers.
	previewerScope *[]string
	// The names of the machine classes that the current plan creates.
	plannedClasses sync.Map
	// The objects that this run has met in the state, and the clusters that it has refreshed. Both hold stateKeys.
	inState, refreshed sync.Map
}

type stateKey struct{ kind, name string }

// isReplacement reports whether a planned creation replaces an object, which Terraform does not tell a provider.
func (s *session) isReplacement(kind, name string) bool {
	_, found := s.inState.Load(stateKey{kind, name})
	return found
}

type quorate struct{ session session }

func New() provider.Provider { return &quorate{} }

func (*quorate) Metadata(_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse) {
	resp.TypeName = "quorate"
}

func (*quorate) Schema(_ context.Context, _ provider.SchemaRequest, resp *provider.SchemaResponse) {
	resp.Schema.Attributes = map[string]schema.Attribute{
		"endpoint": schema.StringAttribute{Optional: true, Description: "The installation's URL. Default: QUORATE_ENDPOINT."},
		"token":    schema.StringAttribute{Optional: true, Sensitive: true, Description: "An API token. Default: QUORATE_TOKEN."},
		"id_token": schema.StringAttribute{Optional: true, Sensitive: true, Description: "In place of token: a CI job's ID token, or `github` to get one from GitHub Actions. Default: QUORATE_ID_TOKEN."},
		"tenant":   schema.StringAttribute{Optional: true, Description: "Default: QUORATE_TENANT, or else the token's tenant."},
	}
}

func (p *quorate) Configure(ctx context.Context, req provider.ConfigureRequest, resp *provider.ConfigureResponse) {
	if !req.Config.Raw.IsFullyKnown() {
		resp.Diagnostics.AddError("Unknown provider configuration",
			"The endpoint, token and tenant must be known during the plan. Apply the resources that supply them first.")
		return
	}
	var config struct {
		Endpoint *string `tfsdk:"endpoint"`
		Token    *string `tfsdk:"token"`
		IDToken  *string `tfsdk:"id_token"`
		Tenant   *string `tfsdk:"tenant"`
	}
	if failed(&resp.Diagnostics, req.Config.Get(ctx, &config)) {
		return
	}
	endpoint, token := setting(config.Endpoint, "QUORATE_ENDPOINT"), setting(config.Token, "QUORATE_TOKEN")
	idToken, tenant := setting(config.IDToken, "QUORATE_ID_TOKEN"), setting(config.Tenant, "QUORATE_TENANT")
	// A token wins, unless it comes from the environment and the provider block has an ID token.
	isJob := idToken != "" && (token == "" || (config.Token == nil && config.IDToken != nil))
	if parsed, err := url.Parse(endpoint); err != nil || parsed.Host == "" || (parsed.Scheme != "https" && parsed.Scheme != "http") {
		resp.Diagnostics.AddError("Missing or invalid endpoint",
			"Set endpoint in the provider block, or QUORATE_ENDPOINT, to a URL such as https://quorate.example.com.")
	}
	if token == "" && !isJob {
		resp.Diagnostics.AddError("Missing API token",
			"Set QUORATE_TOKEN, or token in the provider block. To create a token: quorate token create NAME --role operator. A CI job can set QUORATE_ID_TOKEN instead.")
	}
	if isJob && tenant == "" {
		resp.Diagnostics.AddError("Missing tenant", "A job that logs in with an ID token must set QUORATE_TENANT, or tenant in the provider block.")
	}
	if resp.Diagnostics.HasError() {
		return
	}
	client, err := api.Connect(endpoint, token)
	if isJob {
		client, err = api.ConnectJob(endpoint, loginTenant(tenant), idToken)
	}
	if reported(&resp.Diagnostics, "Cannot connect to Quorate", err) {
		return
	}
	caller, err := client.WhoAmIWithResponse(ctx, nil)
	if reported(&resp.Diagnostics, "Cannot connect to Quorate", err) {
		return
	}
	s := &p.session
	s.api, s.caller, s.tenant = client, caller.JSON200.Name, tenant
	s.endpoint, s.home = endpoint, caller.JSON200.Tenant
	if caller.JSON200.Preview {
		s.previewerScope = caller.JSON200.Clusters
	}
	if s.tenant == "" {
		s.tenant = s.home
	}
}

// loginTenant lets a job of the platform act in other tenants with its own login.
func loginTenant(tenant string) string {
	if os.Getenv("QUORATE_TENANT") == "platform" {
		return "platform"
	}
	return tenant
}

// setting trims the value, because a token that is read from a file usually ends with a newline.
func setting(configured *string, variable string) string {
	if configured != nil {
		return strings.TrimSpace(*configured)
	}
	return strings.TrimSpace(os.Getenv(variable))
}

func (p *quorate) Resources(context.Context) []func() resource.Resource {
	s := &p.session
	return []func() resource.Resource{
		func() resource.Resource { return cluster{s} },
		s.machineClass, s.machineJoinToken, s.token, s.member, s.webhook, s.tenantWithQuota, s.size,
	}
}

func (p *quorate) DataSources(context.Context) []func() datasource.DataSource {
	return []func() datasource.DataSource{
		func() datasource.DataSource { return options{&p.session} },
		func() datasource.DataSource { return serviceAddresses{&p.session} },
	}
}

func (p *quorate) EphemeralResources(context.Context) []func() ephemeral.EphemeralResource {
	return []func() ephemeral.EphemeralResource{func() ephemeral.EphemeralResource { return kubeconfig{&p.session} }}
}
