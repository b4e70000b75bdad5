package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Exclusive describes subjects that only one object of a collection may have.
type Exclusive struct {
	// Attrs may hold the subjects, as a string or a set. At most one of them is set.
	Attrs []string
}

// swap is an update that wants other subjects. Where such updates wait for each other in a circle, one gives its subjects up first.
type swap struct {
	r           *Resource
	scope, etag string
	state, plan kind.Values
	patch       api.Object
	has, wants  subjectsIn
}

type subjectsIn struct {
	attr     string
	subjects []string
	single   bool
}

// swaps are the updates that wait for a subject and still have their own.
type swaps struct {
	mu      sync.Mutex
	waiting []*swap
}

func (x Exclusive) in(values kind.Values) subjectsIn {
	for _, attr := range x.Attrs {
		if one, _ := values[attr].(string); one != "" {
			return subjectsIn{attr, []string{one}, true}
		}
		if many, _ := values[attr].([]any); len(many) > 0 {
			found := subjectsIn{attr: attr}
			for _, subject := range many {
				found.subjects = append(found.subjects, fmt.Sprint(subject))
			}
			return found
		}
	}
	return subjectsIn{}
}

func (s subjectsIn) patch() api.Object {
	if s.single {
		return api.Object{s.attr: s.subjects[0]}
	}
	return api.Object{s.attr: s.subjects}
}

func (s subjectsIn) overlap(subject string) bool {
	return slices.ContainsFunc(s.subjects, func(own string) bool { return check.SubjectsOverlap(own, subject) })
}

func isTakenSubject(err error) bool {
	var problem *api.Problem
	return errors.As(err, &problem) && (problem.Code == "subject_overlap" || problem.Number("err_code") == errFilterNotUnique)
}

func (r *Resource) newSwap(state, plan kind.Values, patch api.Object, etag string) *swap {
	scope, _ := Expand(r.kind.Collection, state)
	return &swap{r: r, scope: scope, etag: etag, state: state, plan: plan, patch: patch, has: r.kind.Exclusive.in(state), wants: r.kind.Exclusive.in(plan)}
}

func (s *swap) waitsFor(other *swap) bool {
	return s != other && s.scope == other.scope && slices.ContainsFunc(s.wants.subjects, other.has.overlap)
}

func (w *swaps) leave(s *swap) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = slices.DeleteFunc(w.waiting, func(other *swap) bool { return other == s })
}

// join returns the updates that wait in a circle with s, including s.
func (w *swaps) join(s *swap) []*swap {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.waiting, s) {
		w.waiting = append(w.waiting, s)
	}
	return slices.DeleteFunc(w.awaitedBy(s), func(other *swap) bool { return !slices.Contains(w.awaitedBy(other), s) })
}

func (w *swaps) awaitedBy(s *swap) []*swap {
	var found []*swap
	for next := []*swap{s}; len(next) > 0; next = next[1:] {
		for _, other := range w.waiting {
			if next[0].waitsFor(other) && !slices.Contains(found, other) {
				found, next = append(found, other), append(next, other)
			}
		}
	}
	return found
}

// interim is what s wants and nobody in the circle has. No subjects at all would mean a default, so a made-up one stands in.
func (s *swap) interim(circle []*swap) subjectsIn {
	free := s.wants
	free.subjects = slices.DeleteFunc(slices.Clone(free.subjects), func(subject string) bool {
		return slices.ContainsFunc(circle, func(other *swap) bool { return other != s && other.has.overlap(subject) })
	})
	if len(free.subjects) == 0 {
		free.subjects = []string{"terraform-swap-" + rand.Text()}
	}
	return free
}

// isValidIn tells whether only the circle stands in the way of s.
func (s *swap) isValidIn(ctx context.Context, circle []*swap) bool {
	for _, other := range circle {
		if other != s && slices.ContainsFunc(s.wants.subjects, other.wants.overlap) {
			return false
		}
	}
	patch := maps.Clone(s.patch)
	maps.Copy(patch, s.interim(circle).patch())
	_, err := s.r.dryRun(ctx, s.state, patch, s.etag)
	return err == nil
}

// release gives up the subjects if that ends a circle of valid updates. It returns the object's new version, or "".
func (s *swap) release(ctx context.Context) string {
	env := s.r.env
	if s.has.attr == "" || s.wants.attr == "" || s.r.kind.MadeAnew(s.state, s.plan) {
		return ""
	}
	circle := env.swaps.join(s)
	if len(circle) == 0 || slices.ContainsFunc(circle, func(member *swap) bool { return !member.isValidIn(ctx, circle) }) {
		return ""
	}
	answer, err := s.r.kind.change(ctx, env, s.state, s.plan, s.interim(circle).patch(), s.etag)
	if err != nil {
		return ""
	}
	env.swaps.leave(s)
	env.progress.step()
	return etagOf(answer.Body, answer)
}

// undo takes the subjects back after a failed swap, and adds to the failure if it cannot.
func (s *swap) undo(ctx context.Context, etag string, failure error) error {
	if _, err := s.r.kind.PatchItem(context.WithoutCancel(ctx), s.r.env, s.state, s.has.patch(), etag); err != nil {
		return fmt.Errorf("%w\nIt gave up %v for a swap and could not take that back. Correct the configuration and apply again: %v", failure, s.has.subjects, err)
	}
	return failure
}
