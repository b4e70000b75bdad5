package catalog

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const subscriptionPath = "/v1/orgs/{organization}/subscription"

// Subscription is the plan of an organisation.
var Subscription = &engine.Kind{
	Name: "subscription",
	Doc: "The plan of an organisation. An upgrade holds and is invoiced at once; a downgrade is scheduled for the end of the month. " +
		"Destroying the resource schedules the default plan. A plan that staff assigned and that is not public stays, because it could not be chosen again.",
	Collection: subscriptionPath, Item: subscriptionPath,
	Parent:       Organization,
	ParentAttr:   "organization",
	ByName:       true,
	Single:       true,
	Identity:     []string{"organization"},
	CreateSchema: "SubscriptionPut", PatchSchema: "SubscriptionPut", ObjectSchema: "Subscription",
	Plan:   previewSubscription,
	Create: createSubscription,
	Change: changeSubscription,
	Remove: cancelSubscription,
	Shape:  shapeSubscription,
	Attrs: []kind.Attr{
		id("that of the organisation"),
		owner(),
		{Name: "plan", Type: kind.String, Mode: kind.Required, Check: check.PlanKey, Doc: "Key of the plan, as `penstock_plans` lists it. A scheduled downgrade counts as this plan already"},
		volatile(computed("current_plan", kind.String, "Key of the plan that holds now. It differs from `plan` until a downgrade takes effect")),
		volatile(computed("scheduled_at", kind.Time, "When the downgrade takes effect; null without one")),
		volatile(computed("status", kind.String, "`active` or `trialing`")),
		volatile(computed("period_end", kind.Time, "End of the present month")),
		volatile(computed("trial_ends_at", kind.Time, "End of the trial; null without one")),
		timeouts(),
	},
}

// chosenPlan is the plan that the organisation is on or has scheduled.
func chosenPlan(subscription api.Object) any {
	if scheduled := at(subscription, "scheduled", "plan"); scheduled != nil {
		return scheduled
	}
	return at(subscription, "plan", "key")
}

func shapeSubscription(object api.Object) api.Object {
	out := with(object, "plan", chosenPlan(object))
	out["current_plan"], out["scheduled_at"] = at(object, "plan", "key"), at(object, "scheduled", "effective_at")
	return out
}

func createSubscription(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	present, err := k.Load(ctx, env, plan)
	if err != nil || chosenPlan(present.Body) == plan["plan"] {
		return present, err
	}
	return putWhole(ctx, env, k, plan, body, "")
}

func changeSubscription(ctx context.Context, env *engine.Env, k *engine.Kind, state, _ kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	if len(patch) == 0 {
		return k.Load(ctx, env, state)
	}
	return putWhole(ctx, env, k, state, patch, etag)
}

func cancelSubscription(ctx context.Context, env *engine.Env, state kind.Values, etag string) error {
	list, err := env.Client.Get(ctx, "/v1/plans", nil)
	if err != nil {
		return err
	}
	public := objectsOf(list["data"])
	if !slices.ContainsFunc(public, func(plan api.Object) bool { return plan["key"] == state["plan"] }) {
		return nil
	}
	index := slices.IndexFunc(public, func(plan api.Object) bool { return plan["default"] == true })
	if index < 0 {
		return errors.New("no public plan is the default one, so the subscription cannot be cancelled here")
	}
	if public[index]["key"] == state["plan"] {
		return nil
	}
	_, err = putWhole(ctx, env, &engine.Kind{Item: subscriptionPath}, state, api.Object{"plan": public[index]["key"]}, etag)
	return err
}

// previewSubscription shows in the plan what a change costs and when it holds.
func previewSubscription(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	path, err := engine.Expand(subscriptionPath+"/preview", step.Plan)
	if err != nil || env.Ready() != nil || !known(step.Plan, "plan") || (step.State != nil && !changes(step, "plan")) {
		return nil
	}
	key := textOf(step.Plan, "plan")
	preview, err := env.Client.Get(ctx, path, url.Values{"plan": {key}})
	if api.CodeOf(err) == "validation_failed" {
		return err
	}
	if err != nil {
		step.Warnings = append(step.Warnings, "What the change of plan costs could not be asked: "+err.Error())
		return nil
	}
	switch preview["kind"] {
	case "upgrade":
		step.Warnings = append(step.Warnings, fmt.Sprintf("The upgrade to %s holds at once. %s are invoiced for it, tax included.", key, withMoney(preview, "total")["total"]))
	case "downgrade":
		step.Warnings = append(step.Warnings, fmt.Sprintf("The downgrade to %s takes effect at %s.", key, api.Text(preview, "effective_at")))
	}
	warnings, _ := preview["warnings"].([]any)
	for _, warning := range warnings {
		step.Warnings = append(step.Warnings, fmt.Sprint(warning))
	}
	// The same apply may complete the billing profile or lower a limit, so these are no errors yet.
	blockers, _ := preview["blockers"].([]any)
	for _, blocker := range blockers {
		step.Warnings = append(step.Warnings, fmt.Sprintf("Unless this apply mends it first: %v", blocker))
	}
	return nil
}
