package catalog

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// A credential of one's own key has nothing to keep in the state, and is rotated all the same when it is due.
func TestCredentialOfOwnKeyIsRotatedWhenDue(t *testing.T) {
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	for name, age := range map[string]time.Duration{"due": 48 * time.Hour, "fresh": time.Hour} {
		values := func() kind.Values {
			return kind.Values{"id": "iss", "user": "usr", "public_key": "U", "store_in_state": true, "rotate_after": "24h", "state": "active",
				"issued_at": now.Add(-age).Format(time.RFC3339), "creds": nil, "jwt": "eyJ"}
		}
		step := &engine.PlanStep{Kind: Credential, Config: values(), State: values(), Plan: values()}
		if err := planCredential(context.Background(), &engine.Env{Now: func() time.Time { return now }}, step); err != nil {
			t.Fatal(err)
		}
		if rotated := kind.IsUnknown(step.Plan["id"]); rotated != (name == "due") {
			t.Errorf("%s: rotated is %v", name, rotated)
		}
	}
}

func TestThePlanAnnouncesTheOverlapThatTheApplySends(t *testing.T) {
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	day := func(n int) string { return now.AddDate(0, 0, n).Format(time.RFC3339) }
	const credential, token, device = "POST /v1/users/u/actions/rotate ", "POST /v1/tokens/x/actions/rotate ", "POST /v1/users/x/actions/rotate "
	leak := kind.Values{"v": "2"}
	for name, each := range map[string]struct {
		kind          *engine.Kind
		state, edit   kind.Values
		when, request string
	}{
		"scheduled":        {Credential, nil, kind.Values{"rotate_after": "60d"}, "after 72h", credential + `{"overlap":"72h","replaces":"x"}`},
		"often":            {Credential, nil, kind.Values{"rotate_after": "1h"}, "after 1h", credential + `{"overlap":"1h","replaces":"x"}`},
		"without overlap":  {Credential, nil, kind.Values{"rotate_after": "60d", "overlap": "0s"}, "at once", credential + `{"overlap":"0s","replaces":"x"}`},
		"before it ends":   {Credential, nil, kind.Values{"rotate_after": "90d"}, "after 72h", credential + `{"overlap":"72h","replaces":"x"}`},
		"not yet":          {Credential, nil, kind.Values{"rotate_after": "80d"}, "", ""},
		"superseded":       {Credential, kind.Values{"superseded": true}, nil, "after 72h", credential + `{"overlap":"72h","replaces":"x"}`},
		"leak when due":    {Credential, nil, kind.Values{"rotate_after": "60d", "keepers": leak}, "at once", credential + `{}`},
		"edit, overlap":    {Credential, nil, kind.Values{"keepers": leak, "overlap": "1h"}, "after 1h", credential + `{"overlap":"1h"}`},
		"scheduled token":  {APIToken, nil, kind.Values{"rotate_after": "60d"}, "after 72h", token + `{"overlap":"72h"}`},
		"leaked token":     {APIToken, nil, kind.Values{"rotate_after": "60d", "keepers": leak}, "at once", token + `{}`},
		"scheduled device": {MqttDevice, nil, kind.Values{"rotate_after": "60d"}, "after 72h", device + `{"overlap":"72h"}`},
		"leaked device":    {MqttDevice, nil, kind.Values{"keepers": leak}, "at once", device + `{}`},
	} {
		t.Run(name, func(t *testing.T) {
			state := kind.Values{"id": "x", "user": "u", "store_in_state": true, "keepers": kind.Values{"v": "1"}, "creds": "old", "secret": "old",
				"password": "old", "issued_at": day(-70), "rotated_at": day(-70), "expires_at": day(20)}
			maps.Copy(state, each.state)
			plan := maps.Clone(state)
			maps.Copy(plan, each.edit)
			var script []exchange
			if each.kind == MqttDevice {
				script = append(script, exchange{"GET /v1/mqtt-devices/x", `{}`})
			}
			if each.request != "" {
				script = append(script, exchange{each.request, `{"issuance":{},"token":{}}`})
			}
			env := scripted(t, script...)
			env.Now = func() time.Time { return now }
			step := &engine.PlanStep{Kind: each.kind, Config: maps.Clone(plan), State: state, Plan: plan}
			if err := each.kind.Plan(t.Context(), env, step); err != nil || len(step.Warnings) > 0 || (len(step.Notices) == 0) != (each.when == "") {
				t.Fatal(err, step.Warnings, step.Notices)
			}
			if each.when == "" {
				return
			}
			if title := step.Notices[0].Title; !strings.HasSuffix(title, "ends the old secret "+each.when) {
				t.Error(title)
			}
			if _, err := each.kind.Change(t.Context(), env, each.kind, state, plan, nil, ""); err != nil {
				t.Error(err)
			}
		})
	}
}
