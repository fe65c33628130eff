package provider

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

type tokenModel struct {
	Name       string   `tfsdk:"name"`
	Role       *string  `tfsdk:"role"`
	Clusters   []string `tfsdk:"clusters"`
	TTLSeconds *int     `tfsdk:"ttl_seconds"`
	Preview    *bool    `tfsdk:"preview"`
	Tenant     *string  `tfsdk:"tenant"`
	ExpiresAt  *string  `tfsdk:"expires_at"`
	Token      *string  `tfsdk:"token"`
}

var clusterScope = schema.SetAttribute{Optional: true, ElementType: types.StringType, Description: "Limits access to these clusters, or to prefixes such as `pr-*`. Omit for the whole tenant."}

const previewRight = "Also allows a reduced preview of every cluster's template."

// readPreview leaves the argument unset while the right is absent, so that the plan stays empty.
func readPreview(stored *bool, isGranted bool) *bool {
	if stored == nil && !isGranted {
		return nil
	}
	return &isGranted
}

// tokenPlace is a token's tenant, and the client that may manage it there.
type tokenPlace struct {
	api    *api.ClientWithResponses
	tenant string
}

func (s *session) tokenAt(at tokenPlace) object[tokenModel] {
	return object[tokenModel]{
		session:     s,
		kind:        "token",
		description: "An API token. A change gives it a new secret. The name of a revoked token cannot be used again.",
		attributes: map[string]schema.Attribute{
			"name":        schema.StringAttribute{Required: true},
			"role":        schema.StringAttribute{Required: true},
			"clusters":    clusterScope,
			"ttl_seconds": schema.Int64Attribute{Optional: true, Description: "Omit for no expiry."},
			"preview":     schema.BoolAttribute{Optional: true, Description: previewRight},
			"tenant":      schema.StringAttribute{Optional: true, Description: "For platform admins: a tenant without an admin, whose first token this is. Default: the provider's tenant."},
			"expires_at":  schema.StringAttribute{Computed: true},
			"token":       schema.StringAttribute{Computed: true, Sensitive: true},
		},
		key:            "name",
		updatable:      []string{"role", "clusters", "ttl_seconds", "preview"},
		renewed:        []string{"token", "expires_at"},
		unreported:     []string{"ttl_seconds"},
		notFound:       []string{"TOKEN_NOT_FOUND"},
		keyIsSingleUse: true,
		create: func(ctx context.Context, m *tokenModel) error {
			created, err := at.api.CreateTokenWithResponse(ctx, at.tenant,
				&api.CreateTokenParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateTokenJSONRequestBody{
					Name: m.Name, Role: api.CreateTokenJSONBodyRole(*m.Role),
					Clusters: listOrOmit(m.Clusters), TtlSeconds: m.TTLSeconds, Preview: m.Preview,
				})
			if err == nil {
				m.Token, m.ExpiresAt = &created.JSON201.Token, timestamp(created.JSON201.ExpiresAt)
			}
			return err
		},
		read: func(ctx context.Context, name string, m *tokenModel) error {
			found, err := at.api.GetTokenWithResponse(ctx, at.tenant, name, nil)
			if err != nil {
				return err
			}
			token := found.JSON200
			if token.RevokedAt != nil {
				return errGone
			}
			m.Role, m.Clusters, m.ExpiresAt = new(string(token.Role)), orZero(token.Clusters), timestamp(token.ExpiresAt)
			m.Preview = readPreview(m.Preview, token.Preview)
			return nil
		},
		isOutdated: at.hasRecreatedCluster,
		checkPlan:  at.warnOfExpiry,
		update: func(ctx context.Context, m *tokenModel, _ tokenModel) error {
			reissued, err := at.api.ReissueTokenWithResponse(ctx, at.tenant, m.Name,
				&api.ReissueTokenParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.ReissueTokenJSONRequestBody{
					Role: api.ReissueTokenJSONBodyRole(*m.Role), Clusters: listOrOmit(m.Clusters), TtlSeconds: m.TTLSeconds, Preview: m.Preview,
				})
			if err == nil {
				m.Token, m.ExpiresAt = &reissued.JSON200.Token, timestamp(reissued.JSON200.ExpiresAt)
			}
			return err
		},
		remove: func(ctx context.Context, name string) error {
			var params api.DeleteTokenParams
			// A first token is often its tenant's only admin, and is destroyed before the tenant.
			if at.tenant != s.home {
				params.KeepAdmin = new(api.DeleteTokenParamsKeepAdmin("false"))
			}
			_, err := at.api.DeleteTokenWithResponse(ctx, at.tenant, name, &params)
			return err
		},
	}
}

// hasRecreatedCluster reports whether the token names a cluster that it cannot reach, because a later one has the name.
func (at tokenPlace) hasRecreatedCluster(ctx context.Context, name string) (bool, error) {
	token, err := at.api.GetTokenWithResponse(ctx, at.tenant, name, nil)
	if err != nil {
		return false, err
	}
	for _, cluster := range orZero(token.JSON200.Clusters) {
		if strings.HasSuffix(cluster, "*") {
			continue
		}
		found, err := at.api.GetClusterWithResponse(ctx, at.tenant, cluster, nil)
		switch {
		case api.HasCode(err, "CLUSTER_NOT_FOUND"):
		case err != nil:
			return false, err
		case !slices.Contains(orZero(token.JSON200.ClusterIds), found.JSON200.Id):
			return true, nil
		}
	}
	return false, nil
}

// warnOfExpiry only warns, because a new secret in every plan after the expiry would undo the token's lifetime.
func (at tokenPlace) warnOfExpiry(ctx context.Context, name string, replaced path.Paths, diags *diag.Diagnostics) error {
	token, err := at.api.GetTokenWithResponse(ctx, at.tenant, name, nil)
	if err != nil {
		return err
	}
	if at := token.JSON200.ExpiresAt; len(replaced) == 0 && at != nil && at.Before(time.Now()) {
		warn(diags, fmt.Sprintf("The token %q has expired", name),
			fmt.Sprintf("It expired at %s. To give it a new secret, change ttl_seconds.", *timestamp(at)))
	}
	return nil
}
