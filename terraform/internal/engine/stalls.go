package engine

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Stall is a kind of object that outlives another one but stops working without it.
type Stall struct {
	// Title says what they are and what happens to them.
	Title string
	// Find returns their names.
	Find func(ctx context.Context, env *Env, state kind.Values) ([]string, error)
}

// listStalls names what stops when the object goes, whether or not Terraform manages it.
func (r *Resource) listStalls(ctx context.Context, state kind.Values) string {
	var lines []string
	for _, stall := range r.kind.Stalls {
		names, err := stall.Find(ctx, r.env, state)
		if len(names) > mostNamed {
			names = append(names[:mostNamed], "and more")
		}
		if err != nil && !api.IsGone(err) {
			names = append(names, fmt.Sprintf("not all could be listed: %v", err))
		}
		if len(names) > 0 {
			lines = append(lines, stall.Title+": "+strings.Join(names, ", "))
		}
	}
	return strings.Join(lines, "\n")
}

type sharedList struct {
	once    sync.Once
	changes int64
	objects []api.Object
	err     error
}

// List reads a whole list once for all resources, and again after this process has changed something. Callers must not modify it.
func (e *Env) List(ctx context.Context, template string, values kind.Values, query url.Values) ([]api.Object, error) {
	path, err := Expand(template, values)
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	if e.shared == nil {
		e.shared = map[string]*sharedList{}
	}
	list := e.shared[path]
	if list == nil || list.changes != e.Client.Changes() {
		list = &sharedList{changes: e.Client.Changes()}
		e.shared[path] = list
	}
	e.mu.Unlock()
	list.once.Do(func() {
		for object, err := range e.Client.Pages(ctx, path, query) {
			if list.err = err; err == nil {
				list.objects = append(list.objects, object)
			}
		}
	})
	return list.objects, list.err
}
