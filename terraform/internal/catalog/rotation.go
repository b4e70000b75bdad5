package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

// rotationAttrs say when a secret is made anew and where it is kept.
func rotationAttrs(secret string, limit time.Duration) []kind.Attr {
	return []kind.Attr{
		{Name: "store_in_state", Type: kind.Bool, Mode: kind.Follow, Local: true, Default: false, Doc: "Keep `" + secret + "` in the state, where everybody who can read the state can use it. Better: the ephemeral resource of the same name"},
		{Name: "keepers", Type: kind.Map, Mode: kind.Optional, Local: true, Doc: "Any values; when one changes the secret is rotated, and the old one ends at once unless `overlap` is set"},
		{Name: "rotate_after", Type: kind.Duration, Mode: kind.Optional, Local: true, Min: int64(time.Minute), Max: int64(87840 * time.Hour), Doc: "Age at which the next plan rotates it. If it would have expired by then, it is rotated in the last third of its life"},
		{Name: "overlap", Type: kind.Duration, Mode: kind.Optional, Local: true, Max: int64(limit), Doc: "How long the old secret works beside the new one after a rotation. Default for a scheduled one: `72h`, or `rotate_after` if that is less. Default for one that an edit asks for, which may answer a leak: `0s`"},
	}
}

// scheduledOverlap is the default overlap of a scheduled rotation. No API token can have a longer one.
const scheduledOverlap = 72 * time.Hour

const storedReason = "it is to be kept in the state, where it is not yet"

// rotation is the reason why a secret is made anew; the zero value means that it stays.
type rotation struct {
	why string
	// scheduled is set if no edit asked for it. Then it answers no leak, and clients get time to take the new secret.
	scheduled bool
}

// dueFor says whether a secret has to be rotated now. The attribute since holds its time of issue, and an edit of one in also
// rotates it. The apply asks again, with the known values of the plan as config.
func dueFor(config, state, plan kind.Values, now time.Time, since, secret string, also ...string) rotation {
	if !kind.Same(kind.Attr{Type: kind.Map}, state["keepers"], plan["keepers"]) && state["keepers"] != nil {
		return rotation{why: "a keeper has changed"}
	}
	for _, name := range also {
		a := kind.Attr{Name: name, Type: kind.Duration}
		if config[name] != nil && state[name] != nil && !kind.Same(a, state[name], plan[name]) {
			return rotation{why: name + " has changed"}
		}
	}
	if why := bySchedule(state, plan, now, since); why != "" {
		return rotation{why: why, scheduled: true}
	}
	// Last, since a credential of one's own key has nothing to keep, and must hear the other reasons.
	if mayStore(plan) && state[secret] == nil {
		return rotation{why: storedReason}
	}
	return rotation{}
}

func bySchedule(state, plan kind.Values, now time.Time, since string) string {
	switch {
	case state["state"] == "expired":
		return "it has expired"
	case state["superseded"] == true:
		return "a rotation of its user or signing key is about to end it"
	// Terraform does not allow a rotation that the plan did not show, so one that is possible is planned.
	case kind.IsUnknown(plan["rotate_after"]):
		return "rotate_after is not known until the apply and may have passed"
	}
	made, errMade := time.Parse(time.RFC3339, textOf(state, since))
	after, errAfter := quantity.ParseDuration(textOf(plan, "rotate_after"))
	if errMade != nil || errAfter != nil {
		return ""
	}
	due := made.Add(time.Duration(after))
	if !now.Before(due) {
		return fmt.Sprintf("it is older than rotate_after %s", plan["rotate_after"])
	}
	// The minute allows for a device, which is created a moment before its password.
	end, err := time.Parse(time.RFC3339, textOf(state, "expires_at"))
	if err == nil && end.Before(due.Add(time.Minute)) && !now.Before(end.Add(-end.Sub(made)/3)) {
		return "it would expire before rotate_after has passed"
	}
	return ""
}

// overlap is the configured overlap, which may be unknown, or this rotation's default. It is nil if the old secret ends at once.
func (r rotation) overlap(plan kind.Values) any {
	if plan["overlap"] != nil || !r.scheduled {
		return plan["overlap"]
	}
	if after, err := quantity.ParseDuration(textOf(plan, "rotate_after")); err == nil && after < int64(scheduledOverlap) {
		return plan["rotate_after"]
	}
	return "72h"
}

// announce makes the plan say when the old secret ends, and what happens then to those who use it, such as "disconnected".
func (r rotation) announce(step *engine.PlanStep, fate string) {
	subject := fmt.Sprintf("Rotating %s %q", step.Kind.TypeName(), cmp.Or(textOf(step.State, "name"), textOf(step.State, "id")))
	when, text := "at once", fmt.Sprintf("Clients that use the old secret are %s during the apply. To give them time, set `overlap`.", fate)
	overlap := r.overlap(step.Plan)
	switch {
	case step.State["state"] == "expired":
		step.Notices = append(step.Notices, engine.Notice{Title: subject, Text: "It has expired, and clients are refused until they have the new secret."})
		return
	case kind.IsUnknown(overlap):
		when, text = "after its overlap", fmt.Sprintf("Clients that still use the old secret are %s after `overlap`, which is not known until the apply.", fate)
	case overlap != nil && !quantity.SameDuration(fmt.Sprint(overlap), "0s"):
		when = fmt.Sprint("after ", overlap)
		text = fmt.Sprintf("Clients that still use the old secret are %s %v after the apply, or when it ends by itself if that is sooner. "+
			"Give them the new one before then.", fate, overlap)
	}
	step.Notices = append(step.Notices, engine.Notice{Title: subject + " ends the old secret " + when, Text: "It is rotated because " + r.why + ". " + text})
}

// withOverlap gives the plan from which the request of a rotation is made.
func (r rotation) withOverlap(plan kind.Values) kind.Values {
	plan = maps.Clone(plan)
	plan["overlap"] = r.overlap(plan)
	return plan
}

// knownOf gives an apply what the configuration may have said.
func knownOf(plan kind.Values) kind.Values {
	config := maps.Clone(plan)
	maps.DeleteFunc(config, func(_ string, value any) bool { return kind.IsUnknown(value) })
	return config
}

// mayStore tells whether store_in_state is true or may turn out to be.
func mayStore(plan kind.Values) bool {
	return plan["store_in_state"] == true || kind.IsUnknown(plan["store_in_state"])
}

// open makes attributes unknown that the apply fills anew.
func open(step *engine.PlanStep, names ...string) {
	for _, name := range names {
		step.Plan[name] = kind.Unknown
	}
}
