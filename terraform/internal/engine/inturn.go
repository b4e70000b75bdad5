package engine

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// atWork marks a write as running until the returned function is called. A write without an error is progress.
func (r *Resource) atWork(diagnostics *diag.Diagnostics) func() {
	end := r.env.begin()
	return func() { end(!diagnostics.HasError()) }
}

// createInTurn creates the object once the other changes of the apply allow it. An answer with an error is never repeated.
func (r *Resource) createInTurn(ctx context.Context, plan kind.Values) (answer *api.Answer, err error) {
	refusal := r.kind.Patiently(ctx, r.env, true, func() error {
		if answer, err = r.kind.create(ctx, r.env, plan); answer != nil {
			return nil
		}
		return err
	})
	return answer, cmp.Or(refusal, err)
}

// changeInTurn sends an update once the other changes of the apply allow it. A postponed update returns the present object.
func (r *Resource) changeInTurn(ctx context.Context, state, plan kind.Values, patch api.Object, etag string) (answer *api.Answer, postponed bool, err error) {
	later := &postponedWrite{key: r.kind.Key(state), what: fmt.Sprintf("%s %q was not changed", r.kind.TypeName(), nameOf(state))}
	later.send = func(ctx context.Context) error {
		changed, err := r.kind.change(ctx, r.env, state, plan, patch, etag)
		if err == nil {
			_, err = r.kind.await(ctx, r.env, changed.Body, plan)
		}
		return err
	}
	swap, released := r.newSwap(state, plan, patch, etag), false
	defer r.env.swaps.leave(swap)
	err = r.kind.Patiently(ctx, r.env, false, func() error {
		answer, err = r.kind.change(ctx, r.env, state, plan, patch, etag)
		if isTakenSubject(err) && !released {
			if version := swap.release(ctx); version != "" {
				etag, released = version, true
			}
		}
		if postponed = r.env.postpone(err, later); postponed {
			answer, err = r.kind.Load(ctx, r.env, state)
		}
		return err
	})
	if err != nil && released {
		err = swap.undo(ctx, etag, err)
	}
	return answer, postponed, err
}

// removeInTurn deletes the object once its guard and the other changes of the apply allow it.
func (r *Resource) removeInTurn(ctx context.Context, state kind.Values, etag string) error {
	err := r.kind.Patiently(ctx, r.env, false, func() error {
		if err := r.guard(ctx, state); err != nil {
			return err
		}
		return r.kind.remove(ctx, r.env, state, etag)
	})
	if isNeeded(err) {
		return fmt.Errorf("%w\n%s", err, neededHint)
	}
	return err
}
