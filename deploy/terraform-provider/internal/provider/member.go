package provider

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"

	"quorate/terraform-provider/internal/api"
)

type memberModel struct {
	ID       *string  `tfsdk:"id"`
	Issuer   *string  `tfsdk:"issuer"`
	Group    *string  `tfsdk:"group"`
	Role     *string  `tfsdk:"role"`
	Clusters []string `tfsdk:"clusters"`
}

func (s *session) member() resource.Resource {
	return object[memberModel]{
		session:     s,
		kind:        "member",
		description: "A role binding, which gives an identity provider's group or one of its users a role in the tenant.",
		attributes: map[string]schema.Attribute{
			"id":       schema.StringAttribute{Computed: true},
			"issuer":   schema.StringAttribute{Required: true, Description: "The name of the identity provider."},
			"group":    schema.StringAttribute{Required: true, Description: "A group, or `user:ADDRESS` for one person."},
			"role":     schema.StringAttribute{Required: true},
			"clusters": clusterScope,
		},
		key:      "id",
		notFound: []string{"ROLE_BINDING_NOT_FOUND"},
		create: func(ctx context.Context, m *memberModel) error {
			created, err := s.api.CreateRoleBindingWithResponse(ctx, s.tenant,
				&api.CreateRoleBindingParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateRoleBindingJSONRequestBody{
					Issuer: *m.Issuer, Group: *m.Group,
					Role: api.CreateRoleBindingJSONBodyRole(*m.Role), Clusters: listOrOmit(m.Clusters),
				})
			if err == nil {
				m.ID = &created.JSON201.Id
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
