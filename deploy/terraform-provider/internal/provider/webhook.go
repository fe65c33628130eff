package provider

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

type webhookModel struct {
	Name          string   `tfsdk:"name"`
	URL           *string  `tfsdk:"url"`
	Format        *string  `tfsdk:"format"`
	Events        []string `tfsdk:"events"`
	Enabled       *bool    `tfsdk:"enabled"`
	AuthHeader    *string  `tfsdk:"auth_header"`
	SigningSecret *string  `tfsdk:"signing_secret"`
}

func (s *session) webhook() resource.Resource {
	return object[webhookModel]{
		session:     s,
		kind:        "webhook",
		description: "A webhook for notifications.",
		attributes: map[string]schema.Attribute{
			"name":           schema.StringAttribute{Required: true},
			"url":            schema.StringAttribute{Required: true, Sensitive: true},
			"format":         schema.StringAttribute{Optional: true, Computed: true, Description: "standard or slack."},
			"events":         schema.SetAttribute{Optional: true, ElementType: types.StringType, Description: "The notification types to send. Omit for all of them."},
			"enabled":        schema.BoolAttribute{Optional: true, Computed: true},
			"auth_header":    schema.StringAttribute{Optional: true, Sensitive: true, Description: "A header for every request, as NAME: VALUE."},
			"signing_secret": schema.StringAttribute{Computed: true, Sensitive: true, Description: "Null in Slack's format, which is not signed."},
		},
		key:       "name",
		updatable: []string{"url", "events", "enabled", "auth_header"},
		notFound:  []string{"WEBHOOK_NOT_FOUND"},
		create: func(ctx context.Context, m *webhookModel) error {
			created, err := s.api.CreateWebhookWithResponse(ctx, s.tenant,
				&api.CreateWebhookParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateWebhookJSONRequestBody{
					Name: m.Name, Url: *m.URL, Format: (*api.CreateWebhookJSONBodyFormat)(m.Format),
					Events: new(retype[api.CreateWebhookJSONBodyEvents](m.Events)), Enabled: m.Enabled, AuthHeader: m.AuthHeader,
				})
			if err == nil {
				w := created.JSON201
				m.Format, m.Enabled, m.SigningSecret = new(string(w.Format)), &w.Enabled, w.SigningSecret
			}
			return err
		},
		read: func(ctx context.Context, name string, m *webhookModel) error {
			found, err := s.api.GetWebhookWithResponse(ctx, s.tenant, name, nil)
			if err != nil {
				return err
			}
			w := found.JSON200
			m.Format, m.Enabled = new(string(w.Format)), &w.Enabled
			// The API does not return a Slack URL.
			if w.Url != nil {
				m.URL = w.Url
			}
			if w.AuthHeaderName == nil {
				m.AuthHeader = nil
			}
			if len(w.Events) > 0 || m.Events != nil {
				m.Events = retype[string](w.Events)
			}
			return nil
		},
		update: func(ctx context.Context, m *webhookModel, prior webhookModel) error {
			// The generated type omits a null header, which would keep the stored one.
			fields := map[string]any{"events": retype[string](m.Events), "enabled": m.Enabled}
			// The API hides these values, so the state may lack what another client set. Only a planned change replaces them.
			movesURL := orZero(m.URL) != orZero(prior.URL)
			if movesURL {
				fields["url"] = m.URL
			}
			// A URL on another server needs the header again.
			if orZero(m.AuthHeader) != orZero(prior.AuthHeader) || (movesURL && m.AuthHeader != nil) {
				fields["authHeader"] = m.AuthHeader
			}
			body, err := json.Marshal(fields)
			if err == nil {
				_, err = s.api.UpdateWebhookWithBodyWithResponse(ctx, s.tenant, m.Name, nil, "application/json", bytes.NewReader(body))
			}
			return err
		},
		remove: func(ctx context.Context, name string) error {
			_, err := s.api.DeleteWebhookWithResponse(ctx, s.tenant, name, nil)
			return err
		},
	}
}

// retype converts between the generated enum types and strings. The result is never nil.
func retype[To, From ~string](values []From) []To {
	result := make([]To, len(values))
	for index, value := range values {
		result[index] = To(value)
	}
	return result
}
