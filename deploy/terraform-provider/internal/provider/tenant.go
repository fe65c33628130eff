package provider

import (
	"context"
	"fmt"
	"maps"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

type tenantModel struct {
	Name          string            `tfsdk:"name"`
	DisplayName   *string           `tfsdk:"display_name"`
	MaxClusters   *int              `tfsdk:"max_clusters"`
	MaxMachines   *int              `tfsdk:"max_machines"`
	MaxTokens     *int              `tfsdk:"max_tokens"`
	MaxAddresses  *int              `tfsdk:"max_service_addresses"`
	ClassQuotas   map[string]int    `tfsdk:"class_quotas"`
	SizeQuotas    map[string]*int   `tfsdk:"size_quotas"`
	Labels        map[string]string `tfsdk:"labels"`
	Members       []firstMember     `tfsdk:"members"`
	InvitationURL *string           `tfsdk:"invitation_url"`
}

func (s *session) tenantWithQuota() resource.Resource {
	limit := schema.Int64Attribute{Optional: true, Computed: true, Description: "If omitted, the current limit stays."}
	return object[tenantModel]{
		session:     s,
		kind:        "tenant",
		description: "For platform admins: a tenant with its first members and its quota. Its name cannot be used again.",
		attributes: map[string]schema.Attribute{
			"name":                  schema.StringAttribute{Required: true},
			"display_name":          schema.StringAttribute{Optional: true, Computed: true, Description: "If omitted, the current one stays."},
			"max_clusters":          limit,
			"max_machines":          limit,
			"max_tokens":            limit,
			"max_service_addresses": limit,
			"class_quotas":          schema.MapAttribute{Optional: true, Computed: true, ElementType: types.Int64Type, Description: "Machines of each offered class. Other classes get their default quota."},
			"size_quotas":           schema.MapAttribute{Optional: true, Computed: true, ElementType: types.Int64Type, Description: "Control planes of each size. Null is no limit, and `*` stands for the other sizes. If omitted, the current limits stay."},
			"labels":                schema.MapAttribute{Optional: true, Computed: true, ElementType: types.StringType, Description: "They appear in the usage report. If omitted, the current ones stay."},
			"members":               firstMembers,
			"invitation_url":        schema.StringAttribute{Computed: true, Sensitive: true, Description: "The invitation for the tenant's first admin. Null if a member is an admin."},
		},
		key:            "name",
		updatable:      []string{"display_name", "max_clusters", "max_machines", "max_tokens", "max_service_addresses", "class_quotas", "size_quotas", "labels"},
		fixed:          map[string]string{"members": membersAreFixed},
		notFound:       []string{"TENANT_NOT_FOUND", "TENANT_DELETED"},
		keyIsSingleUse: true,
		create: func(ctx context.Context, m *tenantModel) error {
			created, err := s.api.CreateTenantWithResponse(ctx,
				&api.CreateTenantParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateTenantJSONRequestBody{
					Name: m.Name, DisplayName: m.DisplayName, Labels: mapOrOmit(m.Labels), Members: membersOrOmit(m.Members),
					Quota: &api.FirstQuota{
						Clusters: m.MaxClusters, Machines: m.MaxMachines, Tokens: m.MaxTokens, ServiceAddresses: m.MaxAddresses,
						Classes: mapOrOmit(m.ClassQuotas), Sizes: mapOrOmit(m.SizeQuotas),
					},
				})
			if err != nil {
				return err
			}
			m.DisplayName, m.Labels = &created.JSON201.DisplayName, created.JSON201.Labels
			if invitation := created.JSON201.Invitation; invitation != nil {
				m.InvitationURL = &invitation.Url
			}
			// A tenant that is saved with an error is tainted, and a tenant cannot be replaced.
			if err := s.readQuota(ctx, m.Name, m); err != nil {
				return fmt.Errorf("Tenant %s was created, but could not be read. Import the tenant and apply again.\n\n%w", m.Name, err)
			}
			return nil
		},
		read: func(ctx context.Context, name string, m *tenantModel) error {
			found, err := s.api.GetTenantWithResponse(ctx, name, nil)
			if err != nil {
				return err
			}
			if found.JSON200.DeletedAt != nil {
				return errGone
			}
			m.DisplayName, m.Labels = &found.JSON200.DisplayName, found.JSON200.Labels
			return s.readQuota(ctx, name, m)
		},
		update: func(ctx context.Context, m *tenantModel, before tenantModel) error {
			if orZero(m.DisplayName) != orZero(before.DisplayName) || !maps.Equal(m.Labels, before.Labels) {
				body := api.UpdateTenantJSONRequestBody{DisplayName: m.DisplayName, Labels: labelChanges(before.Labels, m.Labels)}
				if _, err := s.api.UpdateTenantWithResponse(ctx, m.Name, nil, body); err != nil {
					return err
				}
			}
			return s.putQuota(ctx, m)
		},
		remove: func(ctx context.Context, name string) error {
			_, err := s.api.DeleteTenantWithResponse(ctx, name, nil)
			return err
		},
	}
}

// labelChanges sets the wanted labels, and removes the others.
func labelChanges(before, wanted map[string]string) *map[string]*string {
	changes := map[string]*string{}
	for key := range before {
		changes[key] = nil
	}
	for key, value := range wanted {
		changes[key] = &value
	}
	return &changes
}

func (s *session) readQuota(ctx context.Context, name string, m *tenantModel) error {
	quota, err := s.api.GetQuotaWithResponse(ctx, name, nil)
	if err == nil {
		m.setQuota(quota.JSON200)
	}
	return err
}

func (s *session) putQuota(ctx context.Context, m *tenantModel) error {
	quota, err := s.api.PutQuotaWithResponse(ctx, m.Name, nil, api.PutQuotaJSONRequestBody{
		Clusters: m.MaxClusters, Machines: m.MaxMachines, Tokens: m.MaxTokens, ServiceAddresses: m.MaxAddresses,
		Classes: mapOrOmit(m.ClassQuotas), Sizes: mapOrOmit(m.SizeQuotas),
	})
	if err == nil {
		m.setQuota(quota.JSON200)
	}
	return err
}

func (m *tenantModel) setQuota(quota *api.Quota) {
	m.MaxClusters, m.MaxMachines, m.MaxTokens = &quota.Clusters.Limit, &quota.Machines.Limit, &quota.Tokens.Limit
	m.MaxAddresses, m.SizeQuotas = &quota.ServiceAddresses.Limit, quota.SizeLimits
	m.ClassQuotas = map[string]int{}
	for _, class := range quota.Classes {
		if !class.IsDefault {
			m.ClassQuotas[class.Name] = class.Limit
		}
	}
}
