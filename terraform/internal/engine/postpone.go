package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Terraform changes an object before it updates the resources that refer to it. The API wants the opposite order
// where those resources still need the object, such as streams that reserve an account's storage. Waiting cannot help, so the
// write is postponed, and the updates that free the object send it. A deletion is never postponed: if the apply ended early, the
// object would live on outside the state.
//
// Only the plan knows that such updates follow, and it runs in another process. It leaves their keys in the user's cache
// folder. Without that list nothing is postponed, and the refusal stands.

type postponements struct {
	forgotten sync.Once

	// mu is also held while a postponed write is sent.
	mu sync.Mutex
	// planned lists, by an object's key, the updates that this process has planned and that may free the object.
	planned map[string][]string
	// written has the keys of the objects that this process has planned to update.
	written map[string]bool
	// updated has the keys of the updates that have ended.
	updated map[string]bool
	writes  []*postponedWrite
}

type postponedWrite struct {
	key string
	// what starts the error if the write fails.
	what string
	send func(context.Context) error
}

// forgetLastPlan removes the last plan's list, once.
func (e *Env) forgetLastPlan() {
	if e.Ready() == nil {
		e.later.forgotten.Do(func() { e.creates().storeUpdates(nil) })
	}
}

// noteWrite adds an update to this plan's list. The list has only the objects that this process updates too, because another
// alias of the provider could not send their writes.
func (r *Resource) noteWrite(state, plan kind.Values) {
	if r.env.Ready() != nil {
		return
	}
	key := r.kind.Key(state)
	var freed []string
	if r.kind.Frees != nil {
		freed = r.kind.Frees(state, plan)
	}
	later := &r.env.later
	later.mu.Lock()
	defer later.mu.Unlock()
	if later.planned == nil {
		later.planned, later.written = map[string][]string{}, map[string]bool{}
	}
	later.written[key] = true
	for _, object := range freed {
		later.planned[object] = append(later.planned[object], key)
	}
	if later.planned[key] != nil || slices.ContainsFunc(freed, func(object string) bool { return later.written[object] }) {
		list := maps.Clone(later.planned)
		maps.DeleteFunc(list, func(object string, _ []string) bool { return !later.written[object] })
		r.env.creates().storeUpdates(list)
	}
}

// awaitsUpdate tells whether an update that may free the object is still to come. The caller holds later.mu.
func (e *Env) awaitsUpdate(key string) bool {
	return slices.ContainsFunc(e.creates().updates[key], func(update string) bool { return !e.later.updated[update] })
}

// postpone keeps a refused write for the updates that may end the refusal, and tells whether there are any.
func (e *Env) postpone(refusal error, write *postponedWrite) bool {
	if !isNeeded(refusal) {
		return false
	}
	e.later.mu.Lock()
	defer e.later.mu.Unlock()
	if !e.awaitsUpdate(write.key) {
		return false
	}
	e.later.writes = append(e.later.writes, write)
	return true
}

// resume ends an update, and sends the writes that were postponed for it.
func (e *Env) resume(ctx context.Context, update string, diagnostics *diag.Diagnostics) {
	e.later.mu.Lock()
	defer e.later.mu.Unlock()
	if e.later.updated == nil {
		e.later.updated = map[string]bool{}
	}
	// A postponed write may itself be an update that another one waits for.
	for ended := []string{update}; len(ended) > 0; ended = ended[1:] {
		e.later.updated[ended[0]] = true
		e.later.writes = slices.DeleteFunc(e.later.writes, func(write *postponedWrite) bool {
			if !slices.Contains(e.creates().updates[write.key], ended[0]) {
				return false
			}
			err := write.send(ctx)
			if err != nil && e.awaitsUpdate(write.key) {
				return false
			}
			if err != nil {
				diagnostics.AddError("A postponed change failed", fmt.Sprintf("%s: %v", write.what, err))
			}
			ended = append(ended, write.key)
			return true
		})
	}
}

func (r *Resource) warnOfPostponement(state kind.Values, diagnostics *diag.Diagnostics) {
	diagnostics.AddWarning(fmt.Sprintf("%s %q waited for the resources that refer to it", r.kind.TypeName(), nameOf(state)),
		"The service takes this change only after theirs, so it is sent with them. If the apply ends with an error, the next plan shows whether it is still due.")
}
