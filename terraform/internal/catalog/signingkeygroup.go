package catalog

import (
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// SigningKeyGroup gives its users their rights.
var SigningKeyGroup = &engine.Kind{
	Name:         "signing_key_group",
	Doc:          "A signing-key group: users whose JWTs one key signs and who have the rights of its `scope`. **A changed scope closes the connections of its users**; clients reconnect with the new rights.",
	Collection:   "/v1/accounts/{account}/signing-key-groups",
	Item:         "/v1/signing-key-groups/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "SigningKeyGroupCreate", PatchSchema: "SigningKeyGroupPatch", ObjectSchema: "SigningKeyGroup",
	DryRun:  true,
	Example: "such as acme/prod/orders/services",
	Shape:   flattenSync,
	Hidden:  engine.Hidden{What: "The signing key", Field: "public_key"},
	Attrs: append(append([]kind.Attr{
		id("`skg_…`"),
		slug("Name, unique in the account"),
		account(kind.Refused, "group"),
		description(),
		scope(),
		destructive("group"),
		{Name: "public_key", Type: kind.String, Mode: kind.Computed, Doc: "Current public signing key (`A…`)"},
		{Name: "user_count", Type: kind.Int, Mode: kind.Computed, Volatile: true, Doc: "Users of the group"},
		timeouts(),
	}, synced()...), stamps()...),
}

func scope() kind.Attr {
	return kind.Attr{Name: "scope", Field: "template", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Doc: "What users of the group may do", Attrs: []kind.Attr{
		{Name: "presets", Type: kind.Objects, Mode: kind.Follow, Restricts: true, Doc: "What they may do, without JetStream's subjects. With a preset, only its subjects and those of the `allow` lists are allowed", Attrs: []kind.Attr{
			{Name: "kind", Type: kind.String, Mode: kind.Required, OneOf: []string{"publish", "subscribe", "respond", "consume", "read_kv", "write_kv", "read_objects", "write_objects"}, Doc: "What it allows; writing includes reading"},
			{Name: "subjects", Type: kind.List, Mode: kind.Optional, Doc: "For `publish`, `subscribe` and `respond`"},
			{Name: "stream", Type: kind.String, Mode: kind.Optional, Check: check.StreamName, Doc: "For `consume`"},
			{Name: "consumer", Type: kind.String, Mode: kind.Optional, Doc: "For `consume`; without it, users may also create and delete consumers of the stream"},
			{Name: "bucket", Type: kind.String, Mode: kind.Optional, Doc: "For the KV and object kinds"},
		}},
		allowDeny("publish", "Subjects to publish to"),
		allowDeny("subscribe", "Subjects to subscribe to"),
		responses(),
		unset(number("subscriptions", "Subscriptions of one connection; -1 is unlimited"), unlimited),
		unset(sizeOf("payload", "payload_bytes", "Largest message; -1 is the account's limit"), unlimitedSize),
		unset(sizeOf("data", "data_bytes", "Bytes in flight; -1 is unlimited"), unlimitedSize),
		{Name: "connection_types", Type: kind.Set, Mode: kind.Follow, Restricts: true, OneOf: []string{"STANDARD", "WEBSOCKET", "LEAFNODE", "MQTT", "MQTT_WS", "IN_PROCESS"}, Doc: "How users may connect; empty: in every way"},
		{Name: "source_cidrs", Type: kind.Set, Mode: kind.Follow, Restricts: true, Check: check.CIDR, Doc: "Addresses they may come from; empty: any"},
		{Name: "bearer", Type: kind.Bool, Mode: kind.Follow, Grants: true, Doc: "Whether the JWT alone is enough, without the key"},
	}}
}
