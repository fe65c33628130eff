package provider

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"quorate/terraform-provider/internal/api"
)

// errGone means that the server still lists an object that was revoked, retired or deleted.
var errGone = errors.New("the object no longer exists")

// importedKey marks, in the private state, an object whose unreported arguments are not known yet.
const importedKey = "imported"

// object is a resource that the API changes at once, without an operation. M has a field for each attribute.
type object[M any] struct {
	*session
	kind        string
	description string
	attributes  map[string]schema.Attribute
	// The attribute that identifies the object, also for an import.
	key string
	// The arguments that update can change. A change to any other replaces the object.
	updatable []string
	// The arguments that only a creation takes, each with the reason. A change fails the plan, and replaces nothing.
	fixed map[string]string
	// The results that every update changes.
	renewed []string
	// The arguments that the API does not return. After an import, the configured values are accepted as they are.
	unreported []string
	// The problem codes which say that the object does not exist.
	notFound []string
	// The key of a deleted object cannot be used again.
	keyIsSingleUse bool

	// Optional. Called when a plan creates or replaces an object whose key is known.
	onPlanCreate func(key string)
	create       func(context.Context, *M) error
	read         func(ctx context.Context, key string, model *M) error
	// Optional. Whether the object needs an update although its arguments are unchanged.
	isOutdated func(ctx context.Context, key string) (bool, error)
	// Optional. Reports what the plan for an existing object does not show. replaced lists the arguments that replace it.
	checkPlan func(ctx context.Context, key string, replaced path.Paths, diags *diag.Diagnostics) error
	// Optional.
	update func(ctx context.Context, model *M, prior M) error
	remove func(ctx context.Context, key string) error
}

func (o object[M]) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = "quorate_" + o.kind
}

func (o object[M]) Schema(_ context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = schema.Schema{Description: o.description, Attributes: o.attributes}
}

func (o object[M]) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	switch {
	case req.Plan.Raw.IsNull():
	case req.State.Raw.IsNull():
		var key types.String
		if !failed(&resp.Diagnostics, req.Plan.GetAttribute(ctx, path.Root(o.key), &key)) && !key.IsUnknown() {
			o.planCreation(ctx, key.ValueString(), &resp.Diagnostics)
		}
	default:
		o.planChange(ctx, req, resp)
	}
}

// planCreation stops a replacement that would destroy the object and then fail to create it.
// Any other creation that will fail gets a warning, because a destroy starts with an ordinary plan.
func (o object[M]) planCreation(ctx context.Context, key string, diags *diag.Diagnostics) {
	if o.onPlanCreate != nil {
		o.onPlanCreate(key)
	}
	if !o.keyIsSingleUse {
		return
	}
	switch err := o.read(ctx, key, new(M)); {
	case err == nil && o.isReplacement(o.kind, key):
		reported(diags, o.cannot("replace"), fmt.Errorf("The %s %q exists, and names cannot be reused. To replace it, give it another name.", o.kind, key))
	case err == nil:
		warn(diags, fmt.Sprintf("The %s %q already exists", o.kind, key), "The apply will fail. Import it, or choose another name.")
	case errors.Is(err, errGone):
		warn(diags, fmt.Sprintf("The %s name %q was used before", o.kind, key), "The apply will fail, because names cannot be reused. Choose another name.")
	case !o.isGone(err):
		reported(diags, o.cannot("create"), err)
	}
}

// planChange keeps the values that the server chose, and decides between an update and a replacement.
func (o object[M]) planChange(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	var config, state, plan map[string]tftypes.Value
	var key string
	err := errors.Join(req.Config.Raw.As(&config), req.State.Raw.As(&state), req.Plan.Raw.As(&plan), state[o.key].As(&key))
	imported, diags := req.Private.GetKey(ctx, importedKey)
	if reported(&resp.Diagnostics, o.cannot("plan"), err) || failed(&resp.Diagnostics, diags) {
		return
	}
	o.inState.Store(stateKey{o.kind, key}, true)
	plan = maps.Clone(plan)
	isUpdated := false
	var refused []string
	for name, attribute := range o.attributes {
		switch {
		case attribute.IsComputed() && config[name].IsNull():
			plan[name] = state[name]
		case plan[name].Equal(state[name]):
		case o.fixed[name] != "" && imported != nil:
			warn(&resp.Diagnostics, fmt.Sprintf("The %s of the imported %s %q are not applied", name, o.kind, key), o.fixed[name])
		// The apply plans again, with the values that are unknown now.
		case o.fixed[name] != "" && !plan[name].IsFullyKnown():
		case o.fixed[name] != "":
			refused = append(refused, name)
		// An object that never expires was not created with a lifetime.
		case imported != nil && slices.Contains(o.unreported, name) && (name != "ttl_seconds" || !state["expires_at"].IsNull()):
		case slices.Contains(o.updatable, name):
			isUpdated = true
		default:
			resp.RequiresReplace.Append(path.Root(name))
		}
	}
	for _, name := range refused {
		if len(resp.RequiresReplace) == 0 {
			resp.Diagnostics.AddAttributeError(path.Root(name), fmt.Sprintf("Cannot change the %s of %s %q", name, o.kind, key), o.fixed[name])
		}
	}
	if !isUpdated && o.isOutdated != nil {
		if isUpdated, err = o.isOutdated(ctx, key); !o.isGone(err) && reported(&resp.Diagnostics, o.cannot("plan"), err) {
			return
		}
	}
	if !isUpdated && o.checkPlan != nil {
		if err := o.checkPlan(ctx, key, resp.RequiresReplace, &resp.Diagnostics); !o.isGone(err) {
			reported(&resp.Diagnostics, o.cannot("plan"), err)
		}
	}
	for _, name := range o.renewed {
		if isUpdated {
			plan[name] = tftypes.NewValue(plan[name].Type(), tftypes.UnknownValue)
		}
	}
	resp.Plan.Raw = tftypes.NewValue(req.Plan.Raw.Type(), plan)
}

func (o object[M]) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	var model M
	if failed(&resp.Diagnostics, req.Config.Get(ctx, &model)) {
		return
	}
	// Finish despite an interrupt, so that the state records the object and its secret.
	if !reported(&resp.Diagnostics, o.cannot("create"), o.nameArguments(o.create(context.WithoutCancel(ctx), &model))) {
		resp.Diagnostics.Append(resp.State.Set(ctx, model)...)
	}
}

func (o object[M]) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var model M
	var key string
	resp.Diagnostics.Append(req.State.Get(ctx, &model)...)
	if failed(&resp.Diagnostics, req.State.GetAttribute(ctx, path.Root(o.key), &key)) {
		return
	}
	o.inState.Store(stateKey{o.kind, key}, true)
	if err := o.read(ctx, key, &model); o.isGone(err) {
		resp.State.RemoveResource(ctx)
	} else if !reported(&resp.Diagnostics, o.cannot("read"), err) {
		resp.Diagnostics.Append(resp.State.Set(ctx, model)...)
	}
}

func (o object[M]) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var model, prior M
	// If the plan renews nothing although an update would, it only records the arguments of an imported object.
	isRenewed := !req.Plan.Raw.IsFullyKnown()
	get := req.Plan.Get
	if isRenewed {
		get = req.Config.Get
	}
	if failed(&resp.Diagnostics, get(ctx, &model)) || failed(&resp.Diagnostics, req.State.Get(ctx, &prior)) {
		return
	}
	isRecord := o.update == nil || (len(o.renewed) > 0 && !isRenewed)
	// Finish despite an interrupt, so that the state records a new secret.
	if isRecord || !reported(&resp.Diagnostics, o.cannot("update"), o.nameArguments(o.update(context.WithoutCancel(ctx), &model, prior))) {
		resp.Diagnostics.Append(resp.State.Set(ctx, model)...)
		resp.Diagnostics.Append(resp.Private.SetKey(ctx, importedKey, nil)...)
	}
}

func (o object[M]) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	var key string
	if failed(&resp.Diagnostics, req.State.GetAttribute(ctx, path.Root(o.key), &key)) {
		return
	}
	if err := o.remove(ctx, key); !o.isGone(err) {
		reported(&resp.Diagnostics, o.cannot("delete"), err)
	}
}

func (o object[M]) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	resource.ImportStatePassthroughID(ctx, path.Root(o.key), req, resp)
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, importedKey, []byte("true"))...)
}

func (o object[M]) isGone(err error) bool {
	return errors.Is(err, errGone) || api.HasCode(err, o.notFound...)
}

func (o object[M]) cannot(verb string) string {
	return fmt.Sprintf("Cannot %s quorate_%s", verb, o.kind)
}

// The API omits or nulls a collection that the model leaves nil.

func listOrOmit(list []string) *[]string {
	if list == nil {
		return nil
	}
	return &list
}

func mapOrOmit[V any](entries map[string]V) *map[string]V {
	if entries == nil {
		return nil
	}
	return &entries
}

func orZero[T any](value *T) (result T) {
	if value != nil {
		result = *value
	}
	return result
}

func timestamp(at *time.Time) *string {
	if at == nil {
		return nil
	}
	return new(at.Format(time.RFC3339))
}
