package provider

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

type machineClassModel struct {
	Name          string            `tfsdk:"name"`
	ProviderName  *string           `tfsdk:"provider_name"`
	CPUs          *int              `tfsdk:"cpus"`
	MemoryBytes   *int              `tfsdk:"memory_bytes"`
	DiskBytes     *int              `tfsdk:"disk_bytes"`
	DataDiskBytes *int              `tfsdk:"data_disk_bytes"`
	Selector      map[string]string `tfsdk:"selector"`
}

func (s *session) machineClass() resource.Resource {
	return object[machineClassModel]{
		session:     s,
		kind:        "machine_class",
		description: "A machine class, which requests machines from a provider or selects joined machines by label.",
		attributes: map[string]schema.Attribute{
			"name":            schema.StringAttribute{Required: true},
			"provider_name":   schema.StringAttribute{Optional: true, Description: "One of the tenant's providers."},
			"cpus":            schema.Int64Attribute{Optional: true},
			"memory_bytes":    schema.Int64Attribute{Optional: true},
			"disk_bytes":      schema.Int64Attribute{Optional: true},
			"data_disk_bytes": schema.Int64Attribute{Optional: true, Description: "The size of a second disk with the serial quorate-data."},
			"selector":        schema.MapAttribute{Optional: true, ElementType: types.StringType, Description: "Labels that a machine must have. Excludes the provider and sizes."},
		},
		key:          "name",
		notFound:     []string{"MACHINE_CLASS_NOT_FOUND"},
		onPlanCreate: func(name string) { s.plannedClasses.Store(name, true) },
		checkPlan:    s.warnOfClassInUse,
		create: func(ctx context.Context, m *machineClassModel) error {
			_, err := s.api.CreateMachineClassWithResponse(ctx, s.tenant,
				&api.CreateMachineClassParams{IdempotencyKey: api.NewIdempotencyKey()},
				api.CreateMachineClassJSONRequestBody{
					Name: m.Name, Provider: m.ProviderName, Selector: mapOrOmit(m.Selector),
					Cpus: m.CPUs, MemoryBytes: m.MemoryBytes, DiskBytes: m.DiskBytes, DataDiskBytes: m.DataDiskBytes,
				})
			return err
		},
		read: func(ctx context.Context, name string, m *machineClassModel) error {
			found, err := s.api.GetMachineClassWithResponse(ctx, s.tenant, name, nil)
			if err != nil {
				return err
			}
			if c := found.JSON200; c.Selector != nil {
				*m = machineClassModel{Name: name, Selector: *c.Selector}
			} else {
				*m = machineClassModel{Name: name, ProviderName: &c.Provider, CPUs: &c.Cpus, MemoryBytes: &c.MemoryBytes, DiskBytes: &c.DiskBytes, DataDiskBytes: c.DataDiskBytes}
			}
			return nil
		},
		remove: func(ctx context.Context, name string) error {
			_, err := s.api.DeleteMachineClassWithResponse(ctx, s.tenant, name, nil)
			return err
		},
	}
}

// warnOfClassInUse only warns, because the same apply may first delete the clusters that use the class.
func (s *session) warnOfClassInUse(ctx context.Context, name string, replaced path.Paths, diags *diag.Diagnostics) error {
	if len(replaced) == 0 {
		return nil
	}
	found, err := s.api.GetMachineClassWithResponse(ctx, s.tenant, name, nil)
	if err == nil && orZero(found.JSON200.InUse) {
		warn(diags, fmt.Sprintf("The machine class %q cannot be replaced", name),
			"A cluster uses it, so the apply will fail. Add a class with another name, move the pools to it, and then remove this one.")
	}
	return err
}
