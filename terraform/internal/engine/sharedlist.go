package engine

import (
	"context"
	"net/url"
	"sync"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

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
