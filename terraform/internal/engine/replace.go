package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Terraform does not tell a child that its parent is replaced, and a reference by name does not change. But it plans the parent
// first and in the same process, so the parent leaves notes in the Env.
//
// A destroy starts with an ordinary plan, which the provider cannot tell from any other. So a guard's objection to a replacement
// is a warning in the plan, and an error only in the delete that belongs to that plan.

// Content is a list of objects that the API deletes with their parent.
type Content struct {
	// Title in the plan's warning, such as "Consumers".
	Title string
	// Path of the list, with the parent's attributes.
	Path string
	// Field that names an object.
	Field string
	// Only selects from the list; nil takes all.
	Only func(parent kind.Values, object api.Object) bool
	// Single is set if Path gives one object instead of a list.
	Single bool
	// NeverStops is set if the API adds to the list by itself. Its objects are named, but stop no delete.
	NeverStops bool
}

// fate is what a plan does with an object.
type fate int

const (
	kept fate = iota
	created
	replaced
)

const (
	// plannedKey holds the object's key in the private state.
	plannedKey = "planned"
	// refusalKey holds, in a plan's private state, the reason why the delete must not run.
	refusalKey = "refusal"
	// asNewKey holds, in a plan's private state, the name of an object that seemed to replace none.
	asNewKey = "as_new"
	// forcedKey marks, in a plan's private state, a replacement whose warnings Terraform may have dropped.
	forcedKey = "forced"
	// forceDestroyKey marks, in a plan's private state, a replacement whose configuration sets force_destroy.
	forceDestroyKey = "force_destroy"
	mostNamed       = 100
)

// fateOf takes an object's key, or the path of one of its Contents.
func (e *Env) fateOf(key any) fate {
	if e.Ready() != nil {
		return kept
	}
	found, _ := e.Noted(fmt.Sprint("fate of ", key)).(fate)
	return found
}

// MakesAnew tells whether this plan creates or replaces the object with that Key. Only an object that was planned earlier counts.
func (e *Env) MakesAnew(key string) bool {
	return e.fateOf(key) != kept
}

// Key is unique among all kinds. For an object with an id of the API, it is that id.
func (k *Kind) Key(values kind.Values) string {
	if k.ByName {
		return k.Name + " " + k.compositeID(values)
	}
	return fmt.Sprint(values["id"])
}

// keys lists everything by which a child finds the object.
func (k *Kind) keys(values kind.Values) []string {
	keys := []string{k.Key(values)}
	for _, content := range k.Contents {
		if path, err := Expand(content.Path, values); err == nil {
			keys = append(keys, path)
		}
	}
	return keys
}

// parentKeys lists the values that may be among the keys of a parent.
func (k *Kind) parentKeys(values kind.Values) []string {
	var keys []string
	if path, err := Expand(k.Collection, values); err == nil {
		keys = append(keys, path)
	}
	for _, a := range k.Attrs {
		if id, known := values[a.Name].(string); known && a.Change != kind.InPlace && a.Name != k.nameAttr() {
			keys = append(keys, id)
		}
	}
	return keys
}

func (r *Resource) noteFate(values kind.Values, planned fate) {
	for _, key := range r.kind.keys(values) {
		r.env.Note("fate of "+key, planned)
	}
}

// unplannedNote names the note that holds an object between its refresh and its plan.
func (k *Kind) unplannedNote(values kind.Values) (string, bool) {
	path, err := Expand(cmp.Or(k.KnownBy, k.Collection+"/{name}"), values)
	return "unplanned " + path, err == nil
}

func (r *Resource) noteRefreshed(state kind.Values) {
	if name, ok := r.kind.unplannedNote(state); ok {
		r.env.Note(name, state)
	}
}

// noteExisting records an object that is planned from its state, and returns the postponed warnings.
func (r *Resource) noteExisting(ctx context.Context, config, state kind.Values, data privateWriter) diag.Diagnostics {
	if r.env.Ready() != nil {
		return nil
	}
	if name, ok := r.kind.unplannedNote(state); ok {
		r.env.Note(name, nil)
	}
	r.noteFate(state, kept)
	r.env.Note("state of "+r.kind.Key(state), state)
	diagnostics := r.env.takePostponed()
	r.noteParents(config, state, &diagnostics)
	return append(diagnostics, note(ctx, data, plannedKey, r.kind.Key(state))...)
}

// planNew finds out whether an object without a state replaces another. For -replace and replace_triggered_by, Terraform plans
// twice and passes the private state on. It refreshes a tainted object, and then plans it as new.
func (r *Resource) planNew(ctx context.Context, plan kind.Values, data privateWriter, diagnostics *diag.Diagnostics) {
	if r.env.Ready() != nil {
		return
	}
	if old, ok := r.env.Noted("state of " + noted(ctx, data, plannedKey)).(kind.Values); ok {
		if r.env.fateOf(r.kind.Key(old)) != replaced {
			r.planForced(ctx, old, plan, data, diagnostics)
		}
		return
	}
	name, _ := r.kind.unplannedNote(plan)
	if tainted, ok := r.env.Noted(name).(kind.Values); ok {
		r.planReplacement(ctx, tainted, plan, r.guardOld(ctx, tainted, plan), data, diagnostics)
		return
	}
	diagnostics.Append(note(ctx, data, asNewKey, fmt.Sprint(plan[r.kind.nameAttr()]))...)
	if key := r.kind.Key(plan); r.env.fateOf(key) == kept && r.env.Noted("state of "+key) == nil {
		r.noteFate(plan, created)
	}
}

// planForced handles the second plan of a -replace. Terraform drops its warnings, so the next resource shows them.
func (r *Resource) planForced(ctx context.Context, state, plan kind.Values, data privateWriter, diagnostics *diag.Diagnostics) {
	var found diag.Diagnostics
	r.planReplacement(ctx, state, plan, r.guardOld(ctx, state, plan), data, &found)
	diagnostics.Append(found.Errors()...)
	diagnostics.Append(note(ctx, data, forcedKey, "true")...)
	r.env.postponeWarnings(found.Warnings())
}

func (e *Env) postponeWarnings(warnings diag.Diagnostics) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.postponed.Append(warnings...)
}

func (e *Env) takePostponed() diag.Diagnostics {
	e.mu.Lock()
	defer e.mu.Unlock()
	warnings := e.postponed
	e.postponed = nil
	return warnings
}

// planReplacement names what a replacement deletes, or marks it as refused. The caller may have a refusal already. Children inherit
// it, because the apply destroys them before it reaches their parent.
func (r *Resource) planReplacement(ctx context.Context, state, plan kind.Values, refusal error, data privateWriter, diagnostics *diag.Diagnostics) {
	if r.kind.Key(state) != r.kind.Key(plan) {
		r.noteKeys("vacated", state)
	}
	r.noteFate(state, replaced)
	refuseLoss(r.strandedChild(state), diagnostics)
	if refusal == nil {
		refusal = r.guardReplacement(ctx, state, plan)
	}
	if refusal == nil {
		if r.forcesNow(state, plan) {
			diagnostics.Append(note(ctx, data, forceDestroyKey, "true")...)
		}
		r.warnOfContents(ctx, state, diagnostics)
		return
	}
	for _, key := range r.kind.keys(state) {
		r.env.Note("refusal of "+key, refusal)
	}
	diagnostics.AddWarning("An apply will refuse to replace "+r.kind.TypeName(), refusal.Error()+"\nWith create_before_destroy, the apply may not stop.")
	diagnostics.Append(note(ctx, data, refusalKey, refusal.Error())...)
}

// forcesNow tells whether the plan's force_destroy covers the old object, so that one apply is enough. Under another name the
// replacement may be create_before_destroy, whose delete never learns of the plan.
func (r *Resource) forcesNow(state, plan kind.Values) bool {
	if r.kind.ForcesReplace != nil {
		return r.kind.ForcesReplace(state, plan)
	}
	return plan["force_destroy"] == true && r.kind.Key(state) == r.kind.Key(plan)
}

// guardOld guards the object that a replacement destroys.
func (r *Resource) guardOld(ctx context.Context, state, plan kind.Values) error {
	if r.forcesNow(state, plan) {
		state = withForceDestroy(state)
	}
	return r.guard(ctx, state)
}

func withForceDestroy(state kind.Values) kind.Values {
	forced := maps.Clone(state)
	forced["force_destroy"] = true
	return forced
}

func (r *Resource) guardReplacement(ctx context.Context, state, plan kind.Values) error {
	for _, key := range r.kind.parentKeys(state) {
		if refusal, ok := r.env.Noted("refusal of " + key).(error); ok {
			return refusal
		}
	}
	if r.kind.GuardReplace == nil {
		return nil
	}
	return r.kind.GuardReplace(ctx, r.env, state, plan)
}

// isDeposed tells whether a delete belongs to create_before_destroy. Terraform plans that delete again during the apply, which it
// does for no other. Neither it nor the create gets the plan's private state.
func (r *Resource) isDeposed(state kind.Values) bool {
	return r.env.PlansToDestroy(r.kind.Key(state))
}

// PlansToDestroy tells whether this walk has planned to destroy the object with a key.
func (e *Env) PlansToDestroy(key string) bool { return e.Noted("destroy of "+key) != nil }

// HasDestroyed tells whether this apply has deleted the object with a key.
func (e *Env) HasDestroyed(key string) bool { return e.Noted("deleted "+key) != nil }

// mayBeUnannounced tells whether the plan of a delete may have said nothing about its effects.
func (r *Resource) mayBeUnannounced(ctx context.Context, state kind.Values, data private) bool {
	return noted(ctx, data, asNewKey) != "" || r.isDeposed(state) || noted(ctx, data, forcedKey) != ""
}

// mayBeForced tells whether this apply has created a possible successor that no changed attribute explains. The plan of any
// other replacement has named what goes.
func (r *Resource) mayBeForced(state kind.Values) bool {
	r.env.mu.Lock()
	defer r.env.mu.Unlock()
	return slices.ContainsFunc(r.env.created[r.kind], func(plan kind.Values) bool {
		return !slices.ContainsFunc(kind.Objections(r.kind.Attrs, state, plan), func(o kind.Objection) bool { return !o.Unsure })
	})
}

// checkDelete returns the plan's refusal. Where the plan may have been silent, it asks the API what is left in the object, and
// refuses or returns that list. Terraform has destroyed the children that refer to the object by then.
func (r *Resource) checkDelete(ctx context.Context, state kind.Values, data private) (refusal, left string) {
	if refusal = noted(ctx, data, refusalKey); refusal != "" {
		return refusal, ""
	}
	if r.kind.ByName {
		r.noteFate(state, replaced)
		if loss := r.strandedChild(state); loss != nil {
			return loss.Error(), ""
		}
	}
	// A tainted object is not recognised under a new name or without a refresh.
	newName, deposed := noted(ctx, data, asNewKey), r.isDeposed(state)
	if !r.mayBeUnannounced(ctx, state, data) {
		return "", ""
	}
	left, stops := r.listContents(ctx, state)
	var remedy string
	switch {
	case stops && deposed && r.mayBeForced(state):
		remedy = "The new one exists. The next apply deletes the old one with those that Terraform does not manage."
	// The children of a stream or bucket that keeps its name stay in it until it goes.
	case stops && newName != "" && (!r.kind.ByName || newName != state[r.kind.nameAttr()]):
		remedy = "To delete the others, untaint it and use -replace."
	default:
		return "", left
	}
	return fmt.Sprintf("These would be lost with %v and not created again:\n%s\nFor each that Terraform manages: %s\n%s", state["id"], left, referToParent, remedy), ""
}

// noteDeleted keeps a child that outlives its resource, such as a credential that is not revoked, out of its parent's contents.
func (r *Resource) noteDeleted(state kind.Values) {
	key := r.kind.Key(state)
	if r.kind.Single {
		key, _ = Expand(r.kind.Item, state)
	}
	r.env.Note("deleted "+key, true)
	r.noteKeys("gone", state)
}

// parentFate is the fate of the account, stream or bucket with which the API would delete the object.
func (r *Resource) parentFate(state kind.Values) fate {
	if account, ok := state["account"].(string); ok && r.env.fateOf(account) == replaced {
		return replaced
	}
	path, err := Expand(r.kind.Collection, state)
	if err != nil {
		return kept
	}
	return r.env.fateOf(path)
}

// cannotFollow explains why an object stops the replacement of the parent that an attribute names.
func (k *Kind) cannotFollow(attr string, state kind.Values) string {
	a, _ := kind.Find(k.Attrs, attr)
	text := fmt.Sprintf("This plan replaces the `%s` of %q, which cannot move to the new one. It blocks the delete or is lost with it. %s", attr, nameOf(state), a.Remedy)
	if k.has("allow_destructive_replace") {
		text += " Or set allow_destructive_replace = true to replace it too."
	}
	return text
}

const onlyReferring = "\nAfter a replacement, only the resources that refer to it are created again."

const unlessGoingToo = "\nThis does not apply to those that the same run destroys or replaces."

// warnOfContents names what is deleted with an object or stalls without it, whether or not Terraform manages it.
func (r *Resource) warnOfContents(ctx context.Context, state kind.Values, diagnostics *diag.Diagnostics) {
	if held, _ := r.listContents(ctx, state); held != "" {
		diagnostics.AddWarning(fmt.Sprintf("Destroying %s %q also deletes what it holds", r.kind.TypeName(), nameOf(state)),
			held+onlyReferring)
	}
	if orphans := r.listOrphans(ctx, state); orphans != "" {
		diagnostics.AddWarning(fmt.Sprintf("Destroying %s %q stalls what depends on it", r.kind.TypeName(), nameOf(state)), orphans+unlessGoingToo)
	}
}

// listContents also tells whether the object may hold a child that Terraform manages.
func (r *Resource) listContents(ctx context.Context, state kind.Values) (text string, stops bool) {
	var lines []string
	for _, content := range slices.Concat(r.kind.Contents, r.kind.Dependents) {
		names, err := content.names(ctx, r.env, state)
		if err != nil && !api.IsGone(err) {
			lines = append(lines, fmt.Sprintf("%s could not be listed: %v", content.Title, err))
			// A token cannot manage what it may not read.
			var problem *api.Problem
			forbidden := errors.As(err, &problem) && problem.Status == http.StatusForbidden
			stops = stops || (!forbidden && !content.NeverStops)
		} else if len(names) > 0 {
			lines = append(lines, content.Title+": "+strings.Join(names, ", "))
			stops = stops || !content.NeverStops
		}
	}
	return strings.Join(lines, "\n"), stops
}

func (c Content) names(ctx context.Context, env *Env, parent kind.Values) ([]string, error) {
	path, err := Expand(c.Path, parent)
	if err != nil {
		// A share with another organisation has no account to list.
		return nil, nil
	}
	if env.Noted("deleted "+path) != nil {
		return nil, nil
	}
	objects := env.Client.Pages(ctx, path, nil)
	if c.Single {
		objects = func(yield func(api.Object, error) bool) { yield(env.Client.Get(ctx, path, nil)) }
	}
	var names []string
	for object, err := range objects {
		if err != nil {
			return nil, err
		}
		if id := api.Text(object, "id"); (id != "" && env.Noted("deleted "+id) != nil) || (c.Only != nil && !c.Only(parent, object)) {
			continue
		}
		if len(names) == mostNamed {
			return append(names, "and more"), nil
		}
		if c.Single {
			return []string{"configured"}, nil
		}
		names = append(names, strconv.Quote(api.Text(object, c.Field)))
	}
	return names, nil
}
