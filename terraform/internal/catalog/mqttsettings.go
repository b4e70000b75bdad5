package catalog

import (
	"context"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const mqttPath = "/v1/accounts/{account}/mqtt"

const defaultSize = "queue_size_is_default"

// MqttSettings are the limits of an account's MQTT queue.
var MqttSettings = &engine.Kind{
	Name: "mqtt_settings",
	Doc: "The queue that holds QoS 1 and 2 messages for an account's MQTT sessions. Creating the resource writes the configured fields. " +
		"Destroying it leaves them as they are, because a smaller queue could drop messages.",
	Collection: mqttPath, Item: mqttPath,
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Single:       true,
	Identity:     []string{"account"},
	CreateSchema: "MqttPatch", PatchSchema: "MqttPatch", ObjectSchema: "MqttStatus",
	Create: func(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
		delete(body, "account_id")
		return k.PatchItem(ctx, env, plan, body, "")
	},
	Remove: func(context.Context, *engine.Env, kind.Values, string) error { return nil },
	Plan: func(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
		switch {
		case step.State[defaultSize] != true:
		case step.Imported && !kind.IsUnknown(step.Plan[defaultSize]):
			// Nothing differs. A generated configuration repeats the default size.
		case step.Config["queue_max_bytes"] != nil:
			// A configured size is written even if it equals the default, so that it stops following the limits.
			step.Plan[defaultSize] = kind.Unknown
		case kind.IsUnknown(step.Plan[defaultSize]):
			// The same apply may change the account's limits.
			step.Plan["queue_max_bytes"] = kind.Unknown
		}
		return nil
	},
	Change: func(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, patch api.Object, etag string) (*api.Answer, error) {
		if state[defaultSize] == true {
			planned, err := kind.Body(k.Attrs, plan)
			if err != nil {
				return nil, err
			}
			patch["queue_max_bytes"] = planned["queue_max_bytes"]
		}
		return k.PatchItem(ctx, env, state, patch, etag)
	},
	Attrs: []kind.Attr{
		id("that of the account"),
		account(kind.Replaced, "queue"),
		unset(size("queue_max_bytes", "Size of the queue; default: half of the account's storage, up to 256MiB. Lowering it below what is queued drops messages, unless queue_discard is new"), kind.ByServer),
		unset(oneOf("queue_discard", "Whether a full queue drops the oldest messages of the session that holds most, or refuses new ones", "old", "new"), "old"),
		{Name: defaultSize, Type: kind.Bool, Mode: kind.Computed, Volatile: true, Doc: "Whether the size follows the account's limits"},
		timeouts(),
	},
}
