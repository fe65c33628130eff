package provider

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"

	"quorate/terraform-provider/internal/api"
)

const (
	createTimeout = 30 * time.Minute
	// An upgrade reboots the machines one at a time.
	updateTimeout = 2 * time.Hour
	deleteTimeout = 30 * time.Minute
)

func (c cluster) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	const summary = "Cannot create the cluster"
	diags := &resp.Diagnostics
	var plan clusterModel
	if failed(diags, req.Plan.Get(ctx, &plan)) {
		return
	}
	timeout, invalid := plan.Timeouts.Create(ctx, createTimeout)
	preview, err := c.preview(ctx, plan)
	if err == nil && preview.Exists {
		err = c.requireOwnCreation(ctx, preview)
	}
	if failed(diags, invalid) || reported(diags, summary, err) {
		return
	}
	operation, err := c.start(ctx, plan, preview, &resp.State, resp.Private, diags)
	if api.HasCode(err, "PREVIEW_STALE") {
		// Another resource may have taken the name since the preview.
		if again, _ := c.preview(ctx, plan); again != nil && again.Exists {
			err = alreadyExists(preview.Cluster)
		}
	}
	if reported(diags, summary, err) {
		return
	}
	err = c.wait(ctx, operation.Id, timeout)
	// Terraform saves the state only when this function returns. Until then, a killed apply leaves the cluster to the next.
	unacknowledged := c.acknowledge(ctx, operation.Id)
	switch {
	case api.HasCode(unacknowledged, "OPERATION_ACKNOWLEDGED"):
		resp.State.RemoveResource(ctx)
		reported(diags, summary, alreadyExists(preview.Cluster))
	case err == nil && unacknowledged != nil:
		warn(diags, fmt.Sprintf("Cluster %s was created, but the server has not recorded its owner", preview.Cluster),
			"The next refresh tries again.\n\n"+unacknowledged.Error())
	case err == nil:
		setPendingOperation(ctx, resp.Private, "", diags)
	case ctx.Err() != nil:
		// An error would taint the cluster, and the next apply would replace it.
		warn(diags, fmt.Sprintf("Cluster %s is still being created", preview.Cluster), err.Error())
	default:
		reported(diags, summary, fmt.Errorf("%w\n\nThe next apply replaces the cluster. To keep it, untaint the resource first.", err))
	}
}

// requireOwnCreation accepts an existing cluster only as the work of an apply that was killed before it saved its state.
func (c cluster) requireOwnCreation(ctx context.Context, preview *api.SyncPreview) error {
	operations, err := c.api.ListOperationsWithResponse(ctx, c.tenant, &api.ListOperationsParams{Cluster: &preview.Cluster, PageSize: new(1)})
	if err != nil {
		return err
	}
	for _, newest := range operations.JSON200.Items {
		_, requester, _ := strings.Cut(newest.RequestedBy, ":")
		if preview.Action == api.SyncPreviewActionNone && newest.AwaitsAcknowledgement && requester == c.caller {
			return nil
		}
	}
	return alreadyExists(preview.Cluster)
}

func (c cluster) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	diags := &resp.Diagnostics
	var plan, state clusterModel
	if failed(diags, req.Plan.Get(ctx, &plan)) || failed(diags, req.State.Get(ctx, &state)) {
		return
	}
	if !plan.Generation.IsUnknown() {
		// Only the provider's own arguments changed, such as the timeouts.
		diags.Append(resp.State.Set(ctx, plan)...)
		return
	}
	summary := "Cannot update cluster " + state.Name.ValueString()
	timeout, invalid := plan.Timeouts.Update(ctx, updateTimeout)
	preview, err := c.preview(ctx, plan)
	if err == nil {
		err = c.requireAsPlanned(ctx, state, preview)
	}
	if failed(diags, invalid) || reported(diags, summary, err) {
		return
	}
	operation, err := c.start(ctx, plan, preview, &resp.State, resp.Private, diags)
	if !reported(diags, summary, err) && !reported(diags, summary, c.waitForSync(ctx, operation, timeout)) {
		setPendingOperation(ctx, resp.Private, "", diags)
	}
}

// waitForSync fails while a change of the tenant is halted. The plan has warned of a halted change of the platform.
func (c cluster) waitForSync(ctx context.Context, synced *api.SyncedTemplate, timeout time.Duration) error {
	for _, halt := range synced.Halts {
		if halt.Requester == api.HaltedChangeRequesterTenant {
			return fmt.Errorf("An earlier change is halted: %s (%s)\n\n%s", halt.Message, halt.Code, halt.Action)
		}
	}
	if len(synced.Halts) > 0 && synced.FinishedAt != nil {
		return nil
	}
	return c.wait(ctx, synced.Id, timeout)
}

// requireAsPlanned refuses to overwrite a change that was made after the plan, because the plan showed other consequences.
func (c cluster) requireAsPlanned(ctx context.Context, state clusterModel, preview *api.SyncPreview) error {
	if preview.Cluster != state.Name.ValueString() {
		return fmt.Errorf("The template renames the cluster to %s, so nothing was applied. %s", preview.Cluster, renameAdvice)
	}
	found, err := c.find(ctx, state)
	if err != nil {
		return err
	}
	if found == nil || (int64(found.Generation) != state.Generation.ValueInt64() && preview.Action != api.SyncPreviewActionNone) {
		return errors.New("The cluster has changed since the plan, so nothing was applied. Create a new plan.")
	}
	return nil
}

// start syncs the template, and saves the cluster and its operation. An interrupt does not separate these steps.
func (c cluster) start(ctx context.Context, m clusterModel, preview *api.SyncPreview, state *tfsdk.State, private privateState, diags *diag.Diagnostics) (*api.SyncedTemplate, error) {
	ctx = context.WithoutCancel(ctx)
	operation, err := c.sync(ctx, m, preview)
	if err != nil {
		return nil, err
	}
	found, err := c.api.GetClusterWithResponse(ctx, c.tenant, preview.Cluster, nil)
	if err != nil {
		return nil, err
	}
	m.observe(found.JSON200)
	diags.Append(state.Set(ctx, m)...)
	// The operation that a halt has failed stays pending, although a later one may have succeeded.
	if len(operation.Halts) == 0 || pendingOperation(ctx, private, diags) == "" {
		setPendingOperation(ctx, private, operation.Id, diags)
	}
	return operation, nil
}

func (c cluster) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	diags := &resp.Diagnostics
	var state clusterModel
	if failed(diags, req.State.Get(ctx, &state)) {
		return
	}
	summary := "Cannot delete cluster " + state.Name.ValueString()
	timeout, invalid := state.Timeouts.Delete(ctx, deleteTimeout)
	found, err := c.find(ctx, state)
	if failed(diags, invalid) || reported(diags, summary, err) || found == nil {
		return
	}
	params := &api.DeleteClusterParams{AllowUnprotected: queryFlag[api.DeleteClusterParamsAllowUnprotected](state.AllowUnprotected)}
	deletion, err := c.api.DeleteClusterWithResponse(ctx, c.tenant, found.Name, params)
	if api.HasCode(err, "BACKUP_REQUIRED") {
		diags.AddError(summary, "The cluster has no backup, and none can be taken now. "+
			"To delete it with all its data, set allow_unprotected to true and apply, then destroy it. "+
			"If it is tainted or cannot be applied, run: quorate cluster delete "+found.Name+" --allow-unprotected")
		return
	}
	if !api.HasCode(err, "CLUSTER_NOT_FOUND") && !reported(diags, summary, err) {
		reported(diags, summary, c.wait(ctx, deletion.JSON202.Id, timeout))
	}
}
