package provider

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

type tenantModel struct {
	Name          string         `tfsdk:"name"`
	DisplayName   *string        `tfsdk:"display_name"`
	MaxClusters   *int           `tfsdk:"max_clusters"`
	MaxMachines   *int           `tfsdk:"max_machines"`
	MaxTokens     *int           `tfsdk:"max_tokens"`
	MaxAddresses  *int           `tfsdk:"max_service_addresses"`
	ClassQuotas   map[string]int `tfsdk:"class_quotas"`
	InvitationURL *string        `tfsdk:"invitation_url"`
}

func (s *session) tenantWithQuota() resource.Resource {
	limit := schema.Int64Attribute{Optional: true, Computed: true, Description: "If omitted, the current limit stays."}
	return object[tenantModel]{
		session:     s,
		kind:        "tenant",
		description: "For platform admins: a tenant and its quota. Its name cannot be used again.",
		attributes: map[string]schema.Attribute{
			"name":                  schema.StringAttribute{Required: true},
			"display_name":          schema.StringAttribute{Optional: true, Computed: true, Description: "If omitted, the current one stays."},
			"max_clusters":          limit,
			"max_machines":          limit,
			"max_tokens":            limit,
			"max_service_addresses": limit,
			"class_quotas":          schema.MapAttribute{Optional: true, Computed: true, ElementType: types.Int64Type, Description: "Machines of each offered class. Other classes get their default quota."},
			"invitation_url":        schema.StringAttribute{Computed: true, Sensitive: true, Description: "The invitation for the tenant's first admin."},
		},
		key:            "name",
		updatable:      []string{"display_name", "max_clusters", "max_machines", "max_tokens", "max_service_addresses", "class_quotas"},
		notFound:       []string{"TENANT_NOT_FOUND", "TENANT_DELETED"},
		keyIsSingleUse: true,
		create: func(ctx context.Context, m *tenantModel) error {
			created, err := s.api.CreateTenantWithResponse(ctx,
				&api.CreateTenantParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateTenantJSONRequestBody{Name: m.Name, DisplayName: m.DisplayName})
			if err != nil {
				return err
			}
			m.DisplayName, m.InvitationURL = &created.JSON201.DisplayName, &created.JSON201.Invitation.Url
			// A tenant that is saved with an error is tainted, and a tenant cannot be replaced.
			if err := s.putQuota(ctx, m); err != nil {
				return fmt.Errorf("Tenant %s was created, but its quota was not set. Import the tenant and apply again.\n\n%w", m.Name, err)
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
			m.DisplayName = &found.JSON200.DisplayName
			quota, err := s.api.GetQuotaWithResponse(ctx, name, nil)
			if err == nil {
				m.setQuota(quota.JSON200)
			}
			return err
		},
		update: func(ctx context.Context, m *tenantModel, before tenantModel) error {
			if orZero(m.DisplayName) != orZero(before.DisplayName) {
				body := api.UpdateTenantJSONRequestBody{DisplayName: m.DisplayName}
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

func (s *session) putQuota(ctx context.Context, m *tenantModel) error {
	quota, err := s.api.PutQuotaWithResponse(ctx, m.Name, nil, api.PutQuotaJSONRequestBody{
		Clusters: m.MaxClusters, Machines: m.MaxMachines, Tokens: m.MaxTokens, ServiceAddresses: m.MaxAddresses,
		Classes: mapOrOmit(m.ClassQuotas),
	})
	if err == nil {
		m.setQuota(quota.JSON200)
	}
	return err
}

func (m *tenantModel) setQuota(quota *api.Quota) {
	m.MaxClusters, m.MaxMachines, m.MaxTokens = &quota.Clusters.Limit, &quota.Machines.Limit, &quota.Tokens.Limit
	m.MaxAddresses = &quota.ServiceAddresses.Limit
	m.ClassQuotas = map[string]int{}
	for _, class := range quota.Classes {
		if !class.IsDefault {
			m.ClassQuotas[class.Name] = class.Limit
		}
	}
}
