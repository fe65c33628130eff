package provider

import (
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

const membersAreFixed = "A tenant takes its members only when it is created, so that the platform cannot enter it later. " +
	"The tenant's admins change them, with quorate_member or quorate member. " +
	"Restore the former value, or add members to the resource's lifecycle.ignore_changes."

type firstMember struct {
	Issuer     string   `tfsdk:"issuer"`
	Group      string   `tfsdk:"group"`
	Role       string   `tfsdk:"role"`
	Clusters   []string `tfsdk:"clusters"`
	TTLSeconds *int     `tfsdk:"ttl_seconds"`
	Preview    *bool    `tfsdk:"preview"`
}

var firstMembers = schema.SetNestedAttribute{
	Optional:    true,
	Description: "The first members. They are granted at the creation, and a later change fails the plan.",
	NestedObject: schema.NestedAttributeObject{Attributes: map[string]schema.Attribute{
		"issuer":      schema.StringAttribute{Required: true},
		"group":       schema.StringAttribute{Required: true, Description: "A group, `user:ADDRESS` for one person, or a job's subject."},
		"role":        schema.StringAttribute{Required: true},
		"clusters":    schema.SetAttribute{Optional: true, ElementType: types.StringType, Description: "Limits the role to prefixes such as `pr-*`."},
		"ttl_seconds": schema.Int64Attribute{Optional: true, Description: "Omit for no end."},
		"preview":     schema.BoolAttribute{Optional: true, Description: previewRight},
	}},
}

func membersOrOmit(members []firstMember) *[]api.FirstMember {
	if len(members) == 0 {
		return nil
	}
	var sent []api.FirstMember
	for _, m := range members {
		sent = append(sent, api.FirstMember{
			Issuer: m.Issuer, Group: m.Group, Role: api.FirstMemberRole(m.Role),
			Clusters: listOrOmit(m.Clusters), TtlSeconds: m.TTLSeconds, Preview: m.Preview,
		})
	}
	return &sent
}
