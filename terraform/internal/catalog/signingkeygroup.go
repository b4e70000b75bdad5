package catalog

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// tenantKey is apart from public_key, so that a deleted line always shows and a generated configuration never pins the service's key.
const tenantKey = "tenant_public_key"

// SigningKeyGroup gives its users their rights.
var SigningKeyGroup = &engine.Kind{
	Name:         "signing_key_group",
	Doc:          "A signing-key group: users whose JWTs one key signs and who have the rights of its `scope`. A changed scope reaches connected clients within seconds.",
	Collection:   "/v1/accounts/{account}/signing-key-groups",
	Item:         "/v1/signing-key-groups/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "SigningKeyGroupCreate", PatchSchema: "SigningKeyGroupPatch", ObjectSchema: "SigningKeyGroup",
	DryRun:   true,
	Example:  "such as acme/prod/orders/services",
	Validate: validateGroup,
	Plan:     planGroup,
	Shape:    shapeGroup,
	Finish:   finishGroup,
	Hidden:   engine.Hidden{What: "The signing key", Field: "public_key"},
	Attrs: append(append([]kind.Attr{
		id("`skg_…`"),
		slug("Name, unique in the account"),
		account(kind.Refused, "group"),
		description(),
		scope(),
		{Name: tenantKey, Field: "public_key", Type: kind.String, Mode: kind.Optional, Change: kind.Replaced, Check: check.AccountKey, Normalize: strings.TrimSpace,
			Doc: "A key with which you sign user JWTs yourself; the group then takes no `penstock_user`. **Changing or deleting the line disconnects the key's users.** To rotate, add a second group first"},
		{Name: "unscoped", Type: kind.Bool, Mode: kind.Optional, Change: kind.Replaced,
			Doc: "Whether each JWT sets its own permissions, instead of `scope`. Only an admin can choose this, and only for a tenant-held key"},
		destructive("group"),
		computed("key_holder", kind.String, "Who holds the secret key: `service` or `tenant`"),
		{Name: "public_key", Type: kind.String, Mode: kind.Computed, Doc: "Current public signing key (`A…`)"},
		{Name: "user_count", Type: kind.Int, Mode: kind.Computed, Volatile: true, Doc: "Users of the group"},
		timeouts(),
	}, synced()...), stamps()...),
}

func validateGroup(config kind.Values) []engine.Fault {
	switch {
	case config["unscoped"] != true:
	case config[tenantKey] == nil:
		return []engine.Fault{{Attr: "unscoped", Text: "Only a key that you hold can be unscoped. Set tenant_public_key."}}
	case known(config, "scope"):
		return []engine.Fault{{Attr: "scope", Text: "A scope has no effect on an unscoped key. Remove scope or unscoped."}}
	}
	return nil
}

func planGroup(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
	users, _ := step.State["user_count"].(int64)
	if users > 0 && step.State[tenantKey] == nil && changes(step, tenantKey) && step.Plan["allow_destructive_replace"] != true {
		return errors.New("tenant_public_key needs a new group, and this one has users. Add another group for the key, or destroy the users and set allow_destructive_replace = true")
	}
	return nil
}

// shapeGroup drops what a configuration leaves out: the scope of an unscoped group, and `unscoped` of any other.
func shapeGroup(object api.Object) api.Object {
	if object["unscoped"] == true {
		return with(flattenSync(object), "template", nil)
	}
	return with(flattenSync(object), "unscoped", nil)
}

func finishGroup(values kind.Values, object api.Object) {
	if object["key_holder"] != "tenant" {
		values[tenantKey] = nil
	}
}

// groupData shows a group as the API does, with either holder's key in public_key.
func groupData() *engine.Data {
	group := *SigningKeyGroup
	group.Shape = flattenSync
	group.Attrs = slices.DeleteFunc(slices.Clone(group.Attrs), func(a kind.Attr) bool { return a.Name == tenantKey })
	return engine.DataOf(&group, "A signing-key group, by id or by name in its account.")
}

func scope() kind.Attr {
	return kind.Attr{Name: "scope", Field: "template", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Doc: "What users of the group may do", Attrs: []kind.Attr{
		{Name: "presets", Type: kind.Objects, Mode: kind.Follow, Restricts: true, Doc: "What they may do, without JetStream's subjects. With a preset, only its subjects and those of the `allow` lists are allowed", Attrs: []kind.Attr{
			{Name: "kind", Type: kind.String, Mode: kind.Required, OneOf: []string{"publish", "subscribe", "respond", "consume", "read_kv", "write_kv", "read_objects", "write_objects", "inbox"}, Doc: "What it allows; writing includes reading. `inbox` gives each user a private inbox instead of those that clients choose below `_INBOX.`"},
			{Name: "subjects", Type: kind.List, Mode: kind.Optional, Doc: "For `publish`, `subscribe` and `respond`. Optional for `inbox`, whose default is `_INBOX_{{tag(id)}}.>`"},
			{Name: "stream", Type: kind.String, Mode: kind.Optional, Check: check.StreamName, Doc: "For `consume`"},
			{Name: "consumer", Type: kind.String, Mode: kind.Optional, Doc: "For `consume`; without it, users may also create and delete consumers of the stream. Add `inbox` and a `subscribe` preset to keep them to their own consumers, on subjects that they may subscribe to. With `inbox` alone they read the whole stream. It may contain `{{tag(KEY)}}`"},
			{Name: "bucket", Type: kind.String, Mode: kind.Optional, Doc: "For the KV and object kinds. It may contain `{{tag(KEY)}}`"},
		}},
		allowDeny("publish", "Subjects to publish to"),
		allowDeny("subscribe", "Subjects to subscribe to"),
		responses(),
		{Name: "connections", Type: kind.Int, Mode: kind.Follow, Min: -1, Max: 10000, Unset: unlimited, Doc: "Connections of one user at a time; -1 is unlimited. A new group for end users, with the preset `inbox`, gets 10"},
		unset(number("subscriptions", "Subscriptions of one connection; -1 is unlimited"), unlimited),
		unset(sizeOf("payload", "payload_bytes", "Largest message; -1 is the account's limit"), unlimitedSize),
		unset(sizeOf("data", "data_bytes", "Bytes in flight; -1 is unlimited"), unlimitedSize),
		{Name: "connection_types", Type: kind.Set, Mode: kind.Follow, Restricts: true, OneOf: []string{"STANDARD", "WEBSOCKET", "LEAFNODE", "MQTT", "MQTT_WS", "IN_PROCESS"}, Doc: "How users may connect; empty: in every way"},
		{Name: "source_cidrs", Type: kind.Set, Mode: kind.Follow, Restricts: true, Check: check.CIDR, Doc: "Addresses they may come from; empty: any"},
		{Name: "bearer", Type: kind.Bool, Mode: kind.Follow, Grants: true, Doc: "Whether the JWT alone is enough, without the key"},
	}}
}
