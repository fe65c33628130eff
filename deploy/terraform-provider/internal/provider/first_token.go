package provider

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

// anyToken is a token in the caller's own tenant, or the first one that the platform creates in another. The platform
// cannot read or change that one afterwards, so the token manages itself with its own secret.
type anyToken struct{ object[tokenModel] }

func (s *session) token() resource.Resource { return anyToken{s.tokenAt(tokenPlace{})} }

// attributeSource is a plan, a state or a configuration.
type attributeSource interface {
	GetAttribute(context.Context, path.Path, any) diag.Diagnostics
}

func textOf(ctx context.Context, source attributeSource, name string) (text types.String) {
	source.GetAttribute(ctx, path.Root(name), &text)
	return text
}

func (t anyToken) tenantOf(ctx context.Context, source attributeSource) string {
	if tenant := textOf(ctx, source, "tenant"); !tenant.IsNull() {
		return tenant.ValueString()
	}
	return t.tenant
}

// stored returns the resource for a token in the state.
func (t anyToken) stored(ctx context.Context, state attributeSource, diags *diag.Diagnostics) object[tokenModel] {
	tenant, secret := t.tenantOf(ctx, state), textOf(ctx, state, "token").ValueString()
	if tenant == t.home || secret == "" {
		return t.tokenAt(tokenPlace{t.api, tenant})
	}
	client, err := api.Connect(t.endpoint, secret)
	reported(diags, "Cannot connect to Quorate", err)
	t.inState.Store(stateKey{"token of " + tenant, textOf(ctx, state, "name").ValueString()}, true)
	first := t.tokenAt(tokenPlace{client, tenant})
	read := first.read
	// Its tenant may have rotated or demoted it. The platform could not create it again, so it stays in the state.
	first.read = func(ctx context.Context, name string, m *tokenModel) error {
		err := read(ctx, name, m)
		if api.HasCode(err, "TOKEN_INVALID", "FORBIDDEN") {
			warn(diags, fmt.Sprintf("The token %q is no longer an admin of tenant %s", name, tenant),
				"It has expired, or the tenant has changed or revoked it. Only the tenant's admins can manage it now. Remove it from the configuration.")
			return nil
		}
		return err
	}
	first.isOutdated, first.checkPlan = nil, nil
	first.notFound = []string{"TOKEN_INVALID"}
	return first
}

func (t anyToken) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	if req.Plan.Raw.IsNull() {
		return
	}
	if !req.State.Raw.IsNull() {
		t.stored(ctx, req.State, &resp.Diagnostics).ModifyPlan(ctx, req, resp)
		return
	}
	tenant, name := t.tenantOf(ctx, req.Plan), textOf(ctx, req.Plan, "name").ValueString()
	switch {
	case tenant == t.home:
		t.tokenAt(tokenPlace{t.api, tenant}).ModifyPlan(ctx, req, resp)
	case t.isReplacement("token of "+tenant, name):
		reported(&resp.Diagnostics, t.cannot("replace"), fmt.Errorf("The token %q exists, and names cannot be reused. To replace it, give it another name.", name))
	}
}

func (t anyToken) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	t.tokenAt(tokenPlace{t.api, t.tenantOf(ctx, req.Plan)}).Create(ctx, req, resp)
}

func (t anyToken) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	t.stored(ctx, req.State, &resp.Diagnostics).Read(ctx, req, resp)
}

func (t anyToken) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	t.stored(ctx, req.State, &resp.Diagnostics).Update(ctx, req, resp)
}

func (t anyToken) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	t.stored(ctx, req.State, &resp.Diagnostics).Delete(ctx, req, resp)
}
