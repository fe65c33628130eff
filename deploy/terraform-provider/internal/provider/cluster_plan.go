package provider

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

const renameAdvice = "A new name replaces the cluster, which needs a plan that shows it: one that refreshes the state and knows the name."

// ModifyPlan asks the server what a sync would do. The template's text alone never causes a change.
func (c cluster) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	diags := &resp.Diagnostics
	var plan, state clusterModel
	if !req.State.Raw.IsNull() && failed(diags, req.State.Get(ctx, &state)) {
		return
	}
	if !req.State.Raw.IsNull() {
		c.inState.Store(state.key(), true)
	}
	if req.Plan.Raw.IsNull() {
		c.planDeletion(ctx, state, diags)
		return
	}
	if failed(diags, req.Plan.Get(ctx, &plan)) {
		return
	}
	// The value is always known, so Terraform stops an apply whose second plan has other effects than the approved one.
	plan.Effects = effectsOf(nil)
	if req.State.Raw.IsNull() {
		c.planCreation(ctx, plan, diags)
	} else {
		c.planChange(ctx, &plan, state, pendingOperation(ctx, req.Private, diags), resp)
	}
	diags.Append(resp.Plan.Set(ctx, plan)...)
}

func (c cluster) planCreation(ctx context.Context, plan clusterModel, diags *diag.Diagnostics) {
	if !plan.isKnown(diags) {
		return
	}
	preview, err := c.preview(ctx, plan)
	switch {
	case reportedRefusal(diags, err):
	case preview.Exists && c.isReplacement("cluster", preview.Cluster):
		c.planDeletion(ctx, clusterModel{Name: types.StringValue(preview.Cluster)}, diags)
		warn(diags, fmt.Sprintf("Cluster %s is replaced under the same name", preview.Cluster),
			"Its data is deleted. With create_before_destroy, here or on a resource that depends on it, the apply fails and keeps the cluster.")
	case preview.Exists:
		// Not an error, because a destroy starts with an ordinary plan.
		warn(diags, fmt.Sprintf("Cluster %s already exists", preview.Cluster),
			"The apply continues only if an apply with the same token and template was killed while it created the cluster. "+
				"Otherwise, import it or choose another name.")
	default:
		c.report(preview, diags)
	}
}

func (c cluster) planChange(ctx context.Context, plan *clusterModel, state clusterModel, pending string, resp *resource.ModifyPlanResponse) {
	diags, name := &resp.Diagnostics, state.Name.ValueString()
	// An unknown generation tells Update to sync.
	plan.ID, plan.Name, plan.Generation = state.ID, state.Name, types.Int64Unknown()
	plan.TalosVersion, plan.KubernetesVersion, plan.ExpiresAt = types.StringUnknown(), types.StringUnknown(), types.StringUnknown()
	if !plan.isKnown(diags) {
		return
	}
	// An apply plans again, without a refresh.
	_, isRefreshed := c.refreshed.Load(state.key())
	preview, err := c.preview(ctx, *plan)
	switch {
	case api.HasCode(err, "CLUSTER_DELETING"):
		// Not an error, because a repeated destroy starts with an ordinary plan.
		warn(diags, fmt.Sprintf("Cluster %s is being deleted", name), "An apply can create it again after the deletion has finished.")
		plan.keep(state)
	case reportedRefusal(diags, err):
	case preview.Cluster != name && preview.Exists:
		reported(diags, "Cannot replace cluster "+name, alreadyExists(preview.Cluster))
	case preview.Cluster != name:
		c.planDeletion(ctx, state, diags)
		// An apply must not turn an update of a template that was unknown into a replacement.
		if !isRefreshed {
			warn(diags, fmt.Sprintf("Cluster %s cannot be renamed to %s in this run", name, preview.Cluster), renameAdvice)
			return
		}
		plan.Name = types.StringUnknown()
		resp.RequiresReplace.Append(path.Root("name"))
	default:
		// This gives a clearer error than Terraform's own for the effects that another client's change has added.
		if !isRefreshed && reported(diags, "Cannot update cluster "+name, c.requireAsPlanned(ctx, state, preview)) {
			return
		}
		c.report(preview, diags)
		plan.Effects = effectsOf(preview.Effects)
		if !changesNothing(preview) {
			return
		}
		if pending != "" {
			warn(diags, fmt.Sprintf("The last change to cluster %s is incomplete", name),
				"The apply will wait for it. To see its progress: quorate operation watch "+pending)
		} else if c.isEquivalent(ctx, *plan, state, diags) {
			plan.keep(state)
		}
	}
}

// isEquivalent reports whether the stored template matches the cluster too. It does not after an apply that was killed.
func (c cluster) isEquivalent(ctx context.Context, plan, state clusterModel, diags *diag.Diagnostics) bool {
	if plan.Template.Equal(state.Template) && plan.Files.Equal(state.Files) {
		return true
	}
	preview, err := c.preview(ctx, state)
	return !api.IsRefusal(err) && !reportedRefusal(diags, err) && changesNothing(preview)
}

func changesNothing(preview *api.SyncPreview) bool {
	return preview.Action == api.SyncPreviewActionNone || preview.FormatOnly
}

// planDeletion fails for a protected cluster, before an apply destroys the resources that depend on it.
func (c cluster) planDeletion(ctx context.Context, state clusterModel, diags *diag.Diagnostics) {
	summary := "Cannot delete cluster " + state.Name.ValueString()
	found, err := c.find(ctx, state)
	if errors.Is(err, errOnlyPreviewed) || reported(diags, summary, err) || found == nil {
		return
	}
	for _, refused := range found.RefusedActions {
		if refused.Code == "CLUSTER_PROTECTED" {
			reported(diags, summary, fmt.Errorf("The %s. To lift the protection, set features.deletionProtection to false "+
				"in the template and apply, or run: quorate cluster unprotect %s", refused.Reason, found.Name))
		}
	}
}

// report turns a preview into errors and warnings.
func (c cluster) report(preview *api.SyncPreview, diags *diag.Diagnostics) {
	if violations := slices.DeleteFunc(slices.Clone(preview.Violations), c.isPlannedClass); len(violations) > 0 {
		reportedRefusal(diags, violationList(violations))
		return
	}
	// Terraform shows only one of several warnings with the same summary, so each summary names its cluster.
	if len(preview.Warnings) > 0 {
		warn(diags, "Template of cluster "+preview.Cluster, violationList(preview.Warnings).Error())
	}
	if preview.FormatOnly {
		return
	}
	if len(preview.Effects) > 0 {
		warn(diags, "Approving this plan consents to effects on cluster "+preview.Cluster, describeEffects(preview.Effects)+
			"\n\nIf the effects differ at the apply, Terraform reports an inconsistent plan and changes nothing. Plan again then.")
	}
	if text, isDestructive := describe(preview); isDestructive {
		warn(diags, "Destructive changes to cluster "+preview.Cluster, text)
	} else if text != "" {
		warn(diags, "Changes to cluster "+preview.Cluster, text)
	}
}

// isPlannedClass reports whether the apply will create the missing machine class before it syncs the template.
func (c cluster) isPlannedClass(violation api.Violation) bool {
	_, isPlanned := c.plannedClasses.Load(orZero(violation.Missing))
	return isPlanned && violation.Code == "MACHINE_CLASS_UNKNOWN"
}

// reportedRefusal adds the error of a preview, with advice on what the server's fixes cannot know of Terraform.
func reportedRefusal(diags *diag.Diagnostics, err error) bool {
	violations, _ := errors.AsType[violationList](err)
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		violations = orZero(problem.Errors)
	}
	if len(violations) == 0 {
		return reported(diags, "Cannot preview the template", err)
	}
	for index, violation := range violations {
		switch violation.Code {
		case "FILE_MISSING":
			violations[index].Remedy = fmt.Sprintf("Add %q to the files argument.", orZero(violation.Missing))
		case "BACKUP_REQUIRED":
			violations[index].Remedy = "Take a backup, or set allow_unprotected to accept the risk of data loss."
		case "MACHINE_CLASS_UNKNOWN":
			violations[index].Remedy += " If this configuration creates the class, add it to depends_on."
		}
	}
	return reported(diags, "The template was refused", violations)
}

// isKnown reports whether the template can be previewed yet, and warns if not.
func (m clusterModel) isKnown(diags *diag.Diagnostics) bool {
	values := []attr.Value{m.Template, m.Files, m.FileName, m.AllowUnprotected}
	for _, content := range m.Files.Elements() {
		values = append(values, content)
	}
	if slices.ContainsFunc(values, attr.Value.IsUnknown) {
		warn(diags, "The template is not known yet",
			"It depends on other changes, so this plan cannot validate it or show reboots and wipes. To see them, apply those changes first with -target. "+
				"If the change turns out to need consent, the apply stops before it, and the next plan shows its effects.")
		return false
	}
	return true
}

// keep plans no change to the cluster. Terraform accepts a prior value in place of an equivalent configured one.
func (m *clusterModel) keep(state clusterModel) {
	m.Template, m.Files, m.FileName = state.Template, state.Files, state.FileName
	m.Generation, m.TalosVersion, m.KubernetesVersion = state.Generation, state.TalosVersion, state.KubernetesVersion
	m.ExpiresAt, m.Effects = state.ExpiresAt, state.Effects
}

func alreadyExists(name string) error {
	return fmt.Errorf("Cluster %s already exists. To manage it, import it by its name. Otherwise, choose another name in the template. "+
		"A replacement under the same name cannot use create_before_destroy.", name)
}
