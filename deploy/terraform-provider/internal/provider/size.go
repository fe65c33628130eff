package provider

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"

	"quorate/terraform-provider/internal/api"
)

type sizeModel struct {
	Name           string  `tfsdk:"name"`
	Description    *string `tfsdk:"description"`
	Machines       *int    `tfsdk:"machines"`
	CPUs           *int    `tfsdk:"cpus"`
	MemoryBytes    *int    `tfsdk:"memory_bytes"`
	DiskBytes      *int    `tfsdk:"disk_bytes"`
	EtcdQuotaBytes *int    `tfsdk:"etcd_quota_bytes"`
}

func (s *session) size() resource.Resource {
	put := func(ctx context.Context, m *sizeModel, params *api.PutSizeParams) error {
		_, err := s.api.PutSizeWithResponse(ctx, m.Name, params, api.PutSizeJSONRequestBody{
			Description: *m.Description, Machines: api.PutSizeJSONBodyMachines(*m.Machines),
			Cpus: *m.CPUs, MemoryBytes: *m.MemoryBytes, DiskBytes: *m.DiskBytes, EtcdQuotaBytes: *m.EtcdQuotaBytes,
		})
		return err
	}
	perMachine := schema.Int64Attribute{Required: true, Description: "Per machine."}
	return object[sizeModel]{
		session:     s,
		kind:        "size",
		description: "For platform admins: a control-plane size. Destroying it retires it; clusters that have it keep it.",
		attributes: map[string]schema.Attribute{
			"name":             schema.StringAttribute{Required: true},
			"description":      schema.StringAttribute{Required: true, Description: "Shown to tenants."},
			"machines":         schema.Int64Attribute{Required: true},
			"cpus":             perMachine,
			"memory_bytes":     perMachine,
			"disk_bytes":       perMachine,
			"etcd_quota_bytes": schema.Int64Attribute{Required: true},
		},
		key:       "name",
		updatable: []string{"description", "machines", "cpus", "memory_bytes", "disk_bytes", "etcd_quota_bytes"},
		notFound:  []string{"TIER_NOT_FOUND"},
		create: func(ctx context.Context, m *sizeModel) error {
			found, err := s.api.GetSizeWithResponse(ctx, m.Name, nil)
			switch {
			case api.HasCode(err, "TIER_NOT_FOUND"):
				return put(ctx, m, ifVersion(0))
			case err != nil:
				return err
			case !found.JSON200.Retired:
				return fmt.Errorf("Size %s already exists. To manage it, import it.", m.Name)
			}
			if err = put(ctx, m, ifVersion(found.JSON200.Version)); err == nil {
				_, err = s.api.RestoreSizeWithResponse(ctx, m.Name, &api.RestoreSizeParams{IdempotencyKey: api.NewIdempotencyKey()})
			}
			return err
		},
		read: func(ctx context.Context, name string, m *sizeModel) error {
			found, err := s.api.GetSizeWithResponse(ctx, name, nil)
			if err != nil {
				return err
			}
			size := found.JSON200
			if size.Retired {
				return errGone
			}
			m.Description, m.Machines, m.EtcdQuotaBytes = &size.Description, new(int(size.Machines)), &size.EtcdQuotaBytes
			m.CPUs, m.MemoryBytes, m.DiskBytes = &size.Cpus, &size.MemoryBytes, &size.DiskBytes
			return nil
		},
		update: func(ctx context.Context, m *sizeModel, _ sizeModel) error { return put(ctx, m, nil) },
		remove: func(ctx context.Context, name string) error {
			_, err := s.api.RetireSizeWithResponse(ctx, name, nil)
			return err
		},
	}
}

func ifVersion(version int) *api.PutSizeParams {
	return &api.PutSizeParams{IfMatch: new(fmt.Sprintf(`"%d"`, version))}
}
