package catalog

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

// Budget watches the charges of a month.
var Budget = &engine.Kind{
	Name:         "budget",
	Doc:          "A monthly budget of an organisation or a project: mails at its thresholds, and an action when it is used up.",
	Collection:   "/v1/orgs/{organization}/budgets",
	Item:         "/v1/orgs/{organization}/budgets/{id}",
	Parent:       Organization,
	ParentAttr:   "organization",
	NameField:    "name",
	Identity:     []string{"organization", "id"},
	CreateSchema: "BudgetWrite", PatchSchema: "BudgetWrite", ObjectSchema: "Budget",
	Example: "such as acme/monthly",
	Plan:    warnOfFee,
	Create:  createBudget,
	Change:  changeBudget,
	Shape:   func(object api.Object) api.Object { return withMoney(object, "amount", "spent", "forecast") },
	Attrs: []kind.Attr{
		id("`bud_…`"),
		owner(),
		{Name: "name", Type: kind.String, Mode: kind.Required, Normalize: oneLine, Check: check.BudgetName, Doc: "Name"},
		{Name: "project", Field: "project_id", Type: kind.String, Mode: kind.Optional, Check: check.ID("proj"),
			Doc: "Counts this project's share of the usage charges and restricts its accounts only. Left out: the whole organisation"},
		{Name: "amount", Type: kind.Money, Mode: kind.Required, Doc: "For a month, before tax, in the currency that the organisation is billed in"},
		{Name: "thresholds", Type: kind.Set, Mode: kind.Follow, Unset: kind.ByServer, Check: check.Percent, Doc: "When a mail is sent. The server's default is `[50, 80, 100]`"},
		unset(oneOf("action", "What happens when it is used up: only a mail, slower publishing, no more writes to streams, no more publishing, or no more connections",
			"alert", "throttle", "block_growth", "stop_publish", "stop_all"), "alert"),
		addresses("recipients", "Who gets the mails"),
		volatile(computed("spent", kind.Money, "This month so far")),
		volatile(computed("forecast", kind.Money, "Expected for this month")),
		volatile(computed("enforced", kind.Bool, "Whether the action is in force")),
		createdAt(),
		timeouts(),
	},
}

// warnOfFee warns of a new or changed restricting budget that the monthly fee alone uses up.
// Without an answer from billing it stays silent.
func warnOfFee(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	action := textOf(step.Plan, "action")
	if step.State != nil && action == textOf(step.State, "action") && textOf(step.Plan, "amount") == textOf(step.State, "amount") {
		return nil
	}
	amount, err := quantity.ParseMoney(textOf(step.Plan, "amount"))
	if err != nil || action == "" || action == "alert" || step.Plan["project"] != nil || env.Ready() != nil {
		return nil
	}
	subscription, err := Subscription.Load(ctx, env, step.Plan)
	if err != nil {
		return nil
	}
	plan, _ := subscription.Body["plan"].(api.Object)
	fee, err := quantity.ParseMoney(api.Text(withMoney(plan, "price"), "price"))
	if err == nil && fee.Currency == amount.Currency && amount.Minor <= fee.Minor {
		step.Warnings = append(step.Warnings, fmt.Sprintf("The plan's fee of %s alone uses up this budget, so %s holds from the first day "+
			"of every full month on this plan, and the fee is still charged. Raise the amount above the fee.", fee, action))
	}
	return nil
}

func createBudget(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	if err := writeNumbers(ctx, env, plan, body); err != nil {
		return nil, err
	}
	return k.Post(ctx, env, plan, body)
}

func changeBudget(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, _ api.Object, etag string) (*api.Answer, error) {
	body, err := kind.Body(k.Attrs, plan)
	if err == nil {
		err = writeNumbers(ctx, env, plan, body)
	}
	if err != nil {
		return nil, err
	}
	return putWhole(ctx, env, k, state, body, etag)
}

// writeNumbers turns the amount and the thresholds of a body into the API's integers. The API takes an amount without a currency,
// so one in another currency than the organisation's is refused here.
func writeNumbers(ctx context.Context, env *engine.Env, plan kind.Values, body api.Object) error {
	amount, err := quantity.ParseMoney(textOf(plan, "amount"))
	if err != nil {
		return err
	}
	profile, err := BillingProfile.Load(ctx, env, plan)
	if err != nil {
		return err
	}
	if billed := api.Text(profile.Body, "currency"); billed != amount.Currency {
		return fmt.Errorf("the amount is in %s, but the organisation is billed in %s", amount.Currency, billed)
	}
	body["amount"] = amount.Minor
	if thresholds, ok := body["thresholds"].([]any); ok {
		numbers := make([]any, len(thresholds))
		for i, percent := range thresholds {
			numbers[i] = json.Number(fmt.Sprint(percent))
		}
		body["thresholds"] = numbers
	}
	return nil
}
