package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// ModifyPlan completes the plan and refuses what would lose data.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	state, errState := kind.ValuesFrom(req.State.Raw)
	plan, errPlan := kind.ValuesFrom(req.Plan.Raw)
	config, errConfig := kind.ValuesFrom(req.Config.Raw)
	for _, err := range []error{errState, errPlan, errConfig} {
		if err != nil {
			resp.Diagnostics.AddError("The plan cannot be read", err.Error())
			return
		}
	}
	defer r.env.Distinguish(state["id"], &resp.Diagnostics)
	if state != nil && r.env.Ready() == nil {
		r.holds(state)
	}
	// A planned destroy is progress, because it may empty a bucket whose plan waits for that.
	defer r.env.begin()(req.Plan.Raw.IsNull())
	r.env.forgetLastPlan()
	if req.Plan.Raw.IsNull() {
		r.planDestroy(ctx, state, &resp.Diagnostics)
		return
	}
	r.noteOrdinaryPlan()
	changed := true
	if state == nil {
		r.planDefaults(ctx, config, plan, &resp.Diagnostics)
		r.planNew(ctx, plan, resp.Private, &resp.Diagnostics)
	} else {
		resp.Diagnostics.Append(r.noteExisting(ctx, config, state, resp.Private)...)
		plan, _ = kind.Settle(r.kind.Attrs, config, state, plan)
		plan = r.takeBack(ctx, config, plan, req.Private, &resp.Diagnostics)
		changed = kind.MarkVolatile(r.kind.Attrs, state, plan)
		if state["sync_status"] == "failed" {
			plan["sync_status"], changed = kind.Unknown, true
		}
	}
	plan = r.planKind(ctx, config, state, plan, req.Private, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}
	if state != nil {
		r.kind.warnOfDrift(ctx, config, state, plan, req.Private, &resp.Diagnostics)
		replace, anew := false, r.comesBackWithParent(state, plan)
		if !anew && r.object(state, plan, &resp.Diagnostics, func(at path.Path) {
			replace = true
			resp.RequiresReplace = append(resp.RequiresReplace, at)
		}) {
			return
		}
		if anew {
			r.openForNew(config, plan)
		} else if replace {
			r.openForNew(config, plan)
			if r.ready(&resp.Diagnostics) && r.mayDestroy(r.guardOld(ctx, state, plan), &resp.Diagnostics) {
				r.planReplacement(ctx, state, plan, nil, resp.Private, &resp.Diagnostics)
			}
		} else {
			r.planInPlace(ctx, config, state, plan, changed, version(ctx, req.Private), &resp.Diagnostics)
		}
	}
	raw, err := kind.ToTerraform(resp.Plan.Schema.Type().TerraformType(ctx), plan)
	if err != nil {
		resp.Diagnostics.AddError("The plan does not fit the schema", err.Error())
		return
	}
	resp.Plan.Raw = raw
}

func (r *Resource) planInPlace(ctx context.Context, config, state, plan kind.Values, changed bool, etag string, diagnostics *diag.Diagnostics) {
	// Streams do not name their project, so their account passes its change on.
	if r.kind.DryRun && (changed || (state["project"] != nil && r.parentChanges(state))) {
		r.noteChange(state)
	}
	if !changed {
		return
	}
	r.noteWrite(state, plan)
	if r.kind.DryRun && !r.kind.MadeAnew(state, plan) {
		r.tryChange(ctx, config, state, plan, etag, diagnostics)
	}
}

func (r *Resource) planKind(ctx context.Context, config, state, plan kind.Values, data private, diagnostics *diag.Diagnostics) kind.Values {
	if r.kind.Plan == nil {
		return plan
	}
	step := &PlanStep{Kind: r.kind, Config: config, State: state, Plan: plan, Imported: state != nil && neverApplied(ctx, data)}
	if err := r.kind.Plan(ctx, r.env, step); err != nil {
		diagnostics.AddError("Invalid plan of "+r.kind.TypeName(), err.Error())
	}
	title := "Note on " + r.kind.TypeName()
	if name := cmp.Or(nameOf(state), nameOf(plan)); name != "" {
		title += fmt.Sprintf(" %q", name)
	}
	for _, notice := range step.Notices {
		diagnostics.AddWarning(notice.Title, notice.Text)
	}
	for _, text := range step.Warnings {
		diagnostics.AddWarning(title, text)
	}
	if step.Drift != "" {
		diagnostics.AddWarning(title, step.Drift)
	}
	return step.Plan
}

// A new object's computed values are not those of the old one.
func (r *Resource) openForNew(config, plan kind.Values) {
	for _, a := range r.kind.Attrs {
		if config[a.Name] == nil && a.Default == nil && a.Mode != kind.Optional && a.Mode != kind.Required && !r.isDefaulted(a.Name) {
			plan[a.Name] = kind.Unknown
		}
	}
}

func (r *Resource) isDefaulted(name string) bool { return name == "organization" || name == "project" }

// ordinaryPlanNote is set once this walk refreshes or keeps a resource, which the plan of `terraform destroy` never does.
const ordinaryPlanNote = "ordinary plan"

func (r *Resource) noteOrdinaryPlan() {
	if r.env.Ready() == nil {
		r.env.Note(ordinaryPlanNote, true)
	}
}

// planDestroy judges an occupied object by what else the plan destroys. `terraform destroy` never plans that after the object, so
// its answer is certain. An ordinary plan may, and there the guard decides in the apply.
func (r *Resource) planDestroy(ctx context.Context, state kind.Values, diagnostics *diag.Diagnostics) {
	if !r.ready(diagnostics) {
		return
	}
	isOccupied := func(err error) bool { return errors.As(err, &Occupied{}) }
	isCertain := func() bool { return r.env.Noted(ordinaryPlanNote) == nil }
	err := r.env.repeat(ctx, func(err error) bool { return isOccupied(err) && isCertain() }, func() error { return r.guard(ctx, state) })
	if isOccupied(err) && !isCertain() {
		diagnostics.AddWarning(fmt.Sprintf("The apply may refuse to destroy %s %q", r.kind.TypeName(), nameOf(state)),
			"It is destroyed only if this plan also destroys all that it holds.\n"+err.Error())
	} else if !r.mayDestroy(err, diagnostics) {
		return
	}
	r.noteKeys("destroy of", state)
	refuseLoss(r.strandedChild(state), diagnostics)
	r.warnOfContents(ctx, state, diagnostics)
}

// mayDestroy turns a guard's refusal into a plan error.
func (r *Resource) mayDestroy(refusal error, diagnostics *diag.Diagnostics) bool {
	if refusal != nil {
		diagnostics.AddError("Refusing to destroy "+r.kind.TypeName(), refusal.Error())
	}
	return refusal == nil
}

// planDefaults fills the provider's organisation and project into a new object.
func (r *Resource) planDefaults(ctx context.Context, config, plan kind.Values, diagnostics *diag.Diagnostics) {
	if a, ok := kind.Find(r.kind.Attrs, "organization"); ok && a.Mode == kind.Follow && config["organization"] == nil {
		if r.env.Ready() != nil || r.env.OrganizationLater {
			return
		}
		organization, err := r.env.OrganizationID(ctx)
		if err != nil {
			diagnostics.AddAttributeError(path.Root("organization"), "No organization", err.Error())
			return
		}
		plan["organization"] = organization
	}
	if a, ok := kind.Find(r.kind.Attrs, "project"); ok && a.Mode == kind.Follow && !a.Local && a.Default == nil && r.kind.ParentAttr == "project" && config["project"] == nil {
		if r.env.Ready() != nil || r.env.ProjectLater {
			return
		}
		if r.env.Project == "" {
			diagnostics.AddAttributeError(path.Root("project"), "No project",
				"Set `project` here, or on the provider, or in PENSTOCK_PROJECT.")
			return
		}
		plan["project"] = r.env.Project
	}
}

// object raises the objections to a change; it tells whether there was a refusal. Replacements go to replace; where that is nil
// they are refused too, since it is too late for them.
func (r *Resource) object(state, plan kind.Values, diagnostics *diag.Diagnostics, replace func(path.Path)) bool {
	refused := false
	for _, objection := range kind.Objections(r.kind.Attrs, state, plan) {
		at := path.Root(objection.Path[0])
		for _, name := range objection.Path[1:] {
			at = at.AtName(name)
		}
		wanted := objection.Replace || allowsReplacement(plan) || (objection.Unsure && r.parentFate(state) == replaced)
		switch {
		case r.kind.madeAnew(objection, plan):
		case wanted && replace != nil:
			replace(at)
		case wanted:
			refused = true
			diagnostics.AddAttributeError(at, "Changed while applying", fmt.Sprintf("`%s` of %s %v was unknown in the plan and is another one now. Plan again.",
				objection.Path[0], r.kind.TypeName(), state["id"]))
		case objection.Unsure && r.env.fateOf(state[objection.Path[0]]) == replaced:
			diagnostics.AddAttributeWarning(at, r.kind.TypeName()+" cannot follow its parent", r.kind.cannotFollow(objection.Path[0], state))
		case objection.Unsure:
			diagnostics.AddAttributeWarning(at, "The apply may stop at "+r.kind.TypeName(), fmt.Sprintf(
				"`%s` of %v is not known until the apply and cannot be changed in place. If it turns out to be another value, the apply stops with an error here.",
				objection.Path[0], state["id"]))
		default:
			refused = true
			diagnostics.AddAttributeError(at, "Refusing to replace "+r.kind.TypeName(), objection.Text)
		}
	}
	return refused
}

func allowsReplacement(plan kind.Values) bool {
	return plan["allow_destructive_replace"] == true || plan["on_immutable_change"] == "recreate"
}

// madeAnew tells whether the kind's own Change makes the object anew under its name, where the configuration chose that.
func (k *Kind) madeAnew(objection kind.Objection, plan kind.Values) bool {
	return plan["on_immutable_change"] == "reset" && !slices.Contains(places(k.Item), objection.Path[0])
}

// MadeAnew tells whether a change from state to plan is one that needs the object made anew in place.
func (k *Kind) MadeAnew(state, plan kind.Values) bool {
	return slices.ContainsFunc(kind.Objections(k.Attrs, state, plan), func(o kind.Objection) bool { return k.madeAnew(o, plan) })
}
