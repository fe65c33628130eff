package provider

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"

	"quorate/terraform-provider/internal/api"
)

type memberModel struct {
	ID         *string  `tfsdk:"id"`
	Issuer     *string  `tfsdk:"issuer"`
	Group      *string  `tfsdk:"group"`
	Role       *string  `tfsdk:"role"`
	Clusters   []string `tfsdk:"clusters"`
	TTLSeconds *int     `tfsdk:"ttl_seconds"`
	Preview    *bool    `tfsdk:"preview"`
	ExpiresAt  *string  `tfsdk:"expires_at"`
}

func (s *session) member() resource.Resource {
	return object[memberModel]{
		session:     s,
		kind:        "member",
		description: "A role binding, which gives an identity provider's group or one of its users a role in the tenant.",
		attributes: map[string]schema.Attribute{
			"id":          schema.StringAttribute{Computed: true},
			"issuer":      schema.StringAttribute{Required: true, Description: "The name of the identity provider."},
			"group":       schema.StringAttribute{Required: true, Description: "A group, or `user:ADDRESS` for one person."},
			"role":        schema.StringAttribute{Required: true},
			"clusters":    clusterScope,
			"ttl_seconds": schema.Int64Attribute{Optional: true, Description: "Ends the role this long after its creation. Omit for no end."},
			"preview":     schema.BoolAttribute{Optional: true, Description: previewRight},
			"expires_at":  schema.StringAttribute{Computed: true},
		},
		key:        "id",
		unreported: []string{"ttl_seconds"},
		checkPlan:  s.warnOfEnd,
		notFound:   []string{"ROLE_BINDING_NOT_FOUND"},
		create: func(ctx context.Context, m *memberModel) error {
			created, err := s.api.CreateRoleBindingWithResponse(ctx, s.tenant,
				&api.CreateRoleBindingParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateRoleBindingJSONRequestBody{
					Issuer: *m.Issuer, Group: *m.Group,
					Role: api.CreateRoleBindingJSONBodyRole(*m.Role), Clusters: listOrOmit(m.Clusters), TtlSeconds: m.TTLSeconds,
					Preview: m.Preview,
				})
			if err == nil {
				m.ID, m.ExpiresAt = &created.JSON201.Id, timestamp(created.JSON201.ExpiresAt)
			}
			return err
		},
		read: func(ctx context.Context, id string, m *memberModel) error {
			found, err := s.api.GetRoleBindingWithResponse(ctx, s.tenant, id, nil)
			if err != nil {
				return err
			}
			b := found.JSON200
			m.Issuer, m.Role, m.Clusters = &b.Issuer, new(string(b.Role)), orZero(b.Clusters)
			m.Preview = readPreview(m.Preview, b.Preview)
			// If somebody has removed the role's end, the plan must give it one again.
			if m.ExpiresAt = timestamp(b.ExpiresAt); m.ExpiresAt == nil {
				m.TTLSeconds = nil
			}
			// A person's first login replaces the address with their name, which must not replace the role.
			if m.Group == nil {
				m.Group = &b.Group
			}
			// The role does not cover a new cluster that has a deleted one's name, so the plan must grant it again.
			for _, name := range b.DeletedClusters {
				switch _, err := s.api.GetClusterWithResponse(ctx, s.tenant, name, nil); {
				case err == nil:
					m.Clusters = slices.DeleteFunc(m.Clusters, func(one string) bool { return one == name })
				case !api.HasCode(err, "CLUSTER_NOT_FOUND"):
					return err
				}
			}
			return nil
		},
		remove: func(ctx context.Context, id string) error {
			_, err := s.api.DeleteRoleBindingWithResponse(ctx, s.tenant, id, nil)
			return err
		},
	}
}

// warnOfEnd only warns, because granting the role again in every plan after its end would undo that end.
func (s *session) warnOfEnd(ctx context.Context, id string, replaced path.Paths, diags *diag.Diagnostics) error {
	found, err := s.api.GetRoleBindingWithResponse(ctx, s.tenant, id, nil)
	if err != nil {
		return err
	}
	if b := found.JSON200; len(replaced) == 0 && b.ExpiresAt != nil && b.ExpiresAt.Before(time.Now()) {
		warn(diags, fmt.Sprintf("The role of %s:%s has ended", b.Issuer, b.Group),
			fmt.Sprintf("It ended at %s. Remove the resource, or change ttl_seconds to grant the role again.", *timestamp(b.ExpiresAt)))
	}
	return nil
}
