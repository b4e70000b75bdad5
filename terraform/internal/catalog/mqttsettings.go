package catalog

import (
	"context"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const mqttPath = "/v1/accounts/{account}/mqtt"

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
	Attrs: []kind.Attr{
		id("that of the account"),
		account(kind.Replaced, "queue"),
		unset(size("queue_max_bytes", "Size of the queue; default: 256MiB, or less in a small account. Lowering it below what is queued drops the oldest messages, unless queue_discard is new"), kind.ByServer),
		unset(oneOf("queue_discard", "Whether a full queue drops its oldest messages or refuses new ones", "old", "new"), "old"),
		timeouts(),
	},
}
