package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
)

// Terraform shows a provider one resource at a time, so the provider never sees the whole plan. A refusal that another object
// causes is therefore a warning in the plan. In the apply, the refused call is repeated while other resources make progress.

const (
	// quietFor is how long no resource must be at work before a refusal is final. It covers the gaps between Terraform's calls.
	quietFor = 3 * time.Second
	// quietAgainFor replaces quietFor until the next progress, so that many refusals do not add up their waits.
	quietAgainFor = 500 * time.Millisecond
)

// Occupied is a guard's refusal that ends if this run also destroys the resources inside the object.
type Occupied struct{ error }

// Occupiedf returns an Occupied error.
func Occupiedf(format string, args ...any) error { return Occupied{fmt.Errorf(format, args...)} }

var conflictCodes = []string{"already_exists", "subject_overlap", "cyclic_import", "plan_limit_exceeded", "plan_not_feasible", "last_owner"}

const (
	errUnfilteredWorker = 10099
	errFilterNotUnique  = 10100
	errSchemaInUse      = 42206
)

// conflictErrCodes are the broker's refusals for a limit of the account or stream, an origin's message size, or another consumer's filter.
var conflictErrCodes = []int{10002, 10023, 10026, 10027, 10028, 10030, 10046, 10047, 10113, 10120, 10121, 10122, 10126, 10153, errUnfilteredWorker, errFilterNotUnique}

// conflictTexts mark the conflicts that share their code with ordinary mistakes.
var conflictTexts = []string{"detected cycle", "forms a loop", "Register that first"}

// IsConflict tells whether a change of another object can end a refusal.
func (k *Kind) IsConflict(err error) bool {
	var problem *api.Problem
	switch {
	case errors.As(err, &Occupied{}) || isNeeded(err):
		return true
	case !errors.As(err, &problem) || problem.Params["restricted"] == true:
		return false
	case problem.Code == "broker_rejected" && problem.Params["limit"] != nil, problem.Code == "state_conflict" && problem.Params["streams"] != nil:
		return true
	case problem.Code == "validation_failed" && len(problem.Invalid) > 0:
		return !slices.ContainsFunc(problem.Fields(), func(field string) bool { return !slices.Contains(k.Related, field) })
	}
	return slices.Contains(conflictCodes, problem.Code) || slices.Contains(conflictErrCodes, problem.Number("err_code")) ||
		slices.ContainsFunc(conflictTexts, func(text string) bool { return strings.Contains(problem.Detail, text) })
}

// isNeeded tells whether a refusal comes from the objects that refer to this one.
func isNeeded(err error) bool {
	var problem *api.Problem
	return errors.As(err, &problem) && (problem.Code == "limit_below_usage" || problem.Code == "has_dependents" ||
		problem.Number("error_code") == errSchemaInUse || strings.Contains(problem.Detail, "violates consumers"))
}

// progress counts what the resources of this walk over the graph do.
type progress struct {
	mu sync.Mutex
	// working is the number of calls from Terraform that run and do not wait.
	working int
	// steps is the number of changes so far.
	steps     int
	idleSince time.Time
	// stalled is set from the first final refusal until the next step.
	stalled bool
}

func (p *progress) add(workers int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.working += workers
	p.idleSince = time.Now()
}

func (p *progress) step() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.steps++
	p.stalled = false
}

func (p *progress) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.steps
}

// isOver tells whether nothing is left that could make another step.
func (p *progress) isOver() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	idle := time.Since(p.idleSince)
	over := p.working <= 0 && (idle > quietFor || (p.stalled && idle > quietAgainFor))
	p.stalled = p.stalled || over
	return over
}

// awaitStep returns true once the count has passed seen, and false if it will not.
func (p *progress) awaitStep(ctx context.Context, seen int) bool {
	p.add(-1)
	defer p.add(1)
	for {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(pollEvery):
		}
		if p.count() != seen {
			return true
		}
		if p.isOver() {
			return false
		}
	}
}

// begin marks a call from Terraform as running. The function that it returns ends the call, and takes whether it changed something.
func (e *Env) begin() (end func(changed bool)) {
	if e.Ready() != nil {
		return func(bool) {}
	}
	e.progress.add(1)
	return func(changed bool) {
		if changed {
			e.progress.step()
		}
		e.progress.add(-1)
	}
}

// repeat calls try again after each change by another resource, for as long as its error is one to wait for.
func (e *Env) repeat(ctx context.Context, waitsFor func(error) bool, try func() error) error {
	for {
		seen := e.progress.count()
		if err := try(); err == nil || !waitsFor(err) || !e.progress.awaitStep(ctx, seen) {
			return err
		}
	}
}

const (
	orderHint  = "If another resource of this configuration makes room for this one, Terraform did not run it in time. Name it in depends_on."
	neededHint = "It stays in the state. If this plan also changes the resources that need it, apply those first with -target. " +
		"To replace it, set create_before_destroy and another name."
)

// Patiently repeats a write while other resources of this apply may end its refusal. A missing object may be created by one.
func (k *Kind) Patiently(ctx context.Context, env *Env, creates bool, write func() error) error {
	err := env.repeat(ctx, func(err error) bool {
		code := api.CodeOf(err)
		return k.IsConflict(err) || code == "state_conflict" || (creates && code == "not_found")
	}, write)
	if code := api.CodeOf(err); code != "" && code != "already_exists" && !isNeeded(err) && k.IsConflict(err) {
		return fmt.Errorf("%w\n%s", err, orderHint)
	}
	return err
}
