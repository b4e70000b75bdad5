package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// A consumer or entry whose stream or bucket is replaced under the same name is planned as an update, which creates it again.
// Terraform runs that update after the parent's replacement, so the child keeps its data and its state if that fails.
//
// A child that would go with its parent and not come back stops the plan. Parent and child each write their note before they
// read the other's, so either order finds it.

const referToParent = "Make it refer to the parent's resource, without ignore_changes, instead of spelling out the name or id."

func leftBehind(child, parent any) error {
	return fmt.Errorf("%v would be lost with %v and not created again. %s", child, parent, referToParent)
}

// refuseLoss also stops the plan with which a destroy begins, because the provider cannot tell that one from others.
func refuseLoss(loss error, diagnostics *diag.Diagnostics) {
	if loss != nil {
		diagnostics.AddError("A resource would lose its parent", loss.Error()+"\nTo destroy both, run terraform destroy -refresh=false.")
	}
}

// noteParents records the parents that the configuration names. A reference to a replaced parent's id is unknown, so a known id
// was spelled out.
func (r *Resource) noteParents(config, state kind.Values, diagnostics *diag.Diagnostics) {
	child := fmt.Sprint(r.kind.TypeName(), " ", state["id"])
	for _, key := range r.kind.parentKeys(config) {
		stays := !strings.HasPrefix(key, "/") || r.env.fateOf(key) == kept
		if stays {
			r.env.Note("child in "+key, child)
		}
		if r.env.Noted("vacated "+key) != nil || (stays && r.env.PlansToDestroy(key)) {
			refuseLoss(leftBehind(child, strings.TrimPrefix(key, "/v1/accounts/")), diagnostics)
			return
		}
	}
}

// noteKeys leaves a note under everything by which a child finds the object.
func (r *Resource) noteKeys(name string, values kind.Values) {
	for _, key := range r.kind.keys(values) {
		r.env.Note(name+" "+key, true)
	}
}

// strandedChild names a child that came earlier in this walk, and so does not refer to the object.
func (r *Resource) strandedChild(state kind.Values) error {
	for _, key := range r.kind.keys(state) {
		if child := r.env.Noted("child in " + key); child != nil {
			return leftBehind(child, state["id"])
		}
	}
	return nil
}

// holder is the path of the list in a stream or bucket that has the object; "" for other kinds.
func (k *Kind) holder(values kind.Values) string {
	if k.Parent == nil || !k.Parent.ByName {
		return ""
	}
	path, _ := Expand(k.Collection, values)
	return path
}

// comesBackWithParent tells whether the object keeps its address while its stream or bucket is made anew.
func (r *Resource) comesBackWithParent(state, plan kind.Values) bool {
	holder := r.kind.holder(state)
	if holder == "" || r.env.fateOf(holder) == kept || r.env.Noted("vacated "+holder) != nil {
		return false
	}
	for _, name := range places(r.kind.Item) {
		// The stream name of a new bucket is unknown in the plan.
		if plan[name] != state[name] && (name != r.kind.ParentAttr || !kind.IsUnknown(plan[name])) {
			return false
		}
	}
	return true
}

var errParentUnfinished = errors.New("the parent's replacement is unfinished")

// awaitNewParent waits while this apply replaces the object's stream or bucket, and tells whether the old one is gone.
func (r *Resource) awaitNewParent(ctx context.Context, values kind.Values) bool {
	holder := r.kind.holder(values)
	if holder == "" || r.env.fateOf(holder) != replaced {
		return false
	}
	_ = r.env.repeat(ctx, func(error) bool { return true }, func() error {
		if r.env.Noted("exists "+holder) == nil {
			return errParentUnfinished
		}
		return nil
	})
	return r.env.Noted("gone "+holder) != nil
}

// noteCreate keeps a new child from going with a stream or bucket that this apply has yet to delete.
func (r *Resource) noteCreate(ctx context.Context, plan kind.Values) {
	r.env.mu.Lock()
	if r.env.created == nil {
		r.env.created = map[*Kind][]kind.Values{}
	}
	r.env.created[r.kind] = append(r.env.created[r.kind], plan)
	r.env.mu.Unlock()
	if holder := r.kind.holder(plan); holder != "" && r.env.fateOf(holder) == kept {
		r.env.Note("child in "+holder, fmt.Sprintf("%s %q", r.kind.TypeName(), plan[r.kind.nameAttr()]))
	}
	r.awaitNewParent(ctx, plan)
}
