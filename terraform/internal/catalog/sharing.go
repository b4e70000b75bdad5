package catalog

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Export offers subjects to other accounts.
var Export = &engine.Kind{
	Name:         "export",
	Doc:          "Subjects of an account that other accounts may import. Importers of a subject that is no longer exported get nothing: the plan says how many.",
	Collection:   "/v1/accounts/{account}/exports",
	Item:         "/v1/exports/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "ExportCreate", PatchSchema: "ExportPatch", ObjectSchema: "Export",
	DryRun:  true,
	Example: "such as acme/prod/orders/order-events",
	Shape:   flattenSync,
	Change:  changeExport,
	Orphans: exportOrphans,
	Dependents: []engine.Content{
		{Title: "Shares", Path: "/v1/exports/{id}/shares", Field: "id", Only: inForce},
	},
	Attrs: append(append([]kind.Attr{
		id("`exp_…`"),
		slug("Name, unique in the account"),
		account(kind.Refused, "export"),
		{Name: "subject", Type: kind.String, Mode: kind.Required, Check: check.Subject, Doc: "Subject; may have wildcards where the account allows it"},
		{Name: "type", Type: kind.String, Mode: kind.Required, Change: kind.Refused, OneOf: []string{"stream", "service"}, Doc: "Messages that flow out, or requests that are answered",
			Remedy: "Shares and imports of it would break. Add another export and move the importers."},
		description(),
		unset(oneOf("response_type", "Answers of a service: one, many, or one in pieces", "singleton", "stream", "chunked"), kind.ByServer),
		unset(boolean("token_required", "Whether importers need a share; the server's default is true. Without it every account that knows this account's key and the subject can import"), true),
		{Name: "account_token_position", Type: kind.Int, Mode: kind.Follow, Unset: int64(0), Min: 0, Max: 64, Doc: "Which token of the subject, from 1, is the importer's public key; 0 for none"},
		{Name: "service_latency", Type: kind.Object, Mode: kind.Follow, Doc: "Reports on the speed of a service", Attrs: []kind.Attr{
			{Name: "sampling", Type: kind.Int, Mode: kind.Required, Min: 0, Max: 100, Doc: "Percent of requests; 0 is only those that ask by header"},
			{Name: "subject", Type: kind.String, Mode: kind.Required, Check: check.Subject, Doc: "Where the reports go"},
		}},
		boolean("allow_trace", "Whether message traces go on into the account (services)"),
		boolean("advertise", "Whether it is shown to others of the organisation"),
		destructive("export"),
		{Name: "share_count", Type: kind.Int, Mode: kind.Computed, Volatile: true, Doc: "Shares of it"},
		timeouts(),
	}, synced()...), stamps()...),
}

// Share lets one account import an export.
var Share = &engine.Kind{
	Name:         "share",
	Doc:          "Leave for one account to import an export. Within the organisation it is accepted at once unless `auto_accept = false`.",
	Collection:   "/v1/exports/{export}/shares",
	Item:         "/v1/shares/{id}",
	Parent:       Export,
	ParentAttr:   "export",
	KnownBy:      "{export}/{target_account}",
	NameField:    "target_account_id",
	NameAttr:     "target_account",
	Identity:     []string{"id"},
	CreateSchema: "ShareCreate", ObjectSchema: "Share",
	Example:  "such as acme/prod/orders/order-events/shr_01J…",
	Shape:    shapeShare,
	Validate: validateShare,
	Plan:     onlyOneWhenNew("target_account", "target_public_key"),
	Dependents: []engine.Content{
		{Title: "Access of the imports", Path: "/v1/accounts/{target_account}/imports", Field: "name", Only: parentAt("share_id")},
	},
	Attrs: append(append([]kind.Attr{
		id("`shr_…`"),
		{Name: "export", Field: "export_id", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, Check: check.ID("exp"), Doc: "Id of the export"},
		{Name: "account", Field: "account_id", Type: kind.String, Mode: kind.Computed, Doc: "Id of the exporting account"},
		{Name: "state", Type: kind.String, Mode: kind.Computed, Volatile: true, Doc: "`offered`, `accepted`, `declined` or `revoked`"},
		timeouts(),
	}, shareTarget()...), stamps()...),
}

// StreamShare lets one account mirror one stream.
var StreamShare = &engine.Kind{
	Name: "stream_share",
	Doc: "Lets one other account mirror or source a stream, and read nothing else. The exports and imports are made with it. " +
		"Within the organisation it is accepted at once unless `auto_accept = false`. Destroying it stalls the mirrors, which keep their messages. " +
		"A share ends with its stream. An apply carries it over to the stream that has the name then, with the target's decision.",
	Collection:   "/v1/accounts/{account}/stream-shares",
	Item:         "/v1/stream-shares/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	Identity:     []string{"id"},
	CreateSchema: "StreamShareCreate", ObjectSchema: "StreamShare",
	Example:  "such as sshr_01J…",
	Orphans:  streamShareOrphans,
	Related:  []string{"stream"},
	Shape:    shapeShare,
	Validate: validateShare,
	Plan:     planStreamShare,
	Change:   carryOver,
	Attrs: append(append([]kind.Attr{
		id("`sshr_…`"),
		account(kind.Replaced, "share"),
		{Name: "stream", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, Check: check.StreamName, Doc: "Name of a stream with `limits` retention, or the `stream_name` of a bucket"},
		{Name: "external", Type: kind.Object, Mode: kind.Computed, Doc: "For `mirror.external` or `sources[*].external` in the target account. The same for every share of this stream to this target", Attrs: []kind.Attr{
			{Name: "api", Type: kind.String, Mode: kind.Computed, Doc: "Prefix of the requests"},
			{Name: "deliver", Type: kind.String, Mode: kind.Computed, Doc: "Prefix of the deliveries"},
		}},
		{Name: "state", Type: kind.String, Mode: kind.Computed, Volatile: true, Doc: "`offered`, `accepted`, `declined`, `expired`, or `ended` once its stream is deleted for good"},
		timeouts(),
	}, shareTarget()...), stamps()...),
}

// planStreamShare plans an update for a share whose stream is gone, or goes in this run.
func planStreamShare(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	if step.State == nil {
		return onlyOneWhenNew("target_account", "target_public_key")(ctx, env, step)
	}
	account, stream := step.State["account"], textOf(step.State, "stream")
	anew := func(k *engine.Kind, prefix string) bool {
		name, is := strings.CutPrefix(stream, prefix)
		return is && env.MakesAnew(k.Key(kind.Values{"account": account, "name": name}))
	}
	ends := step.State["state"] == "ended" || anew(Stream, "") || anew(KvBucket, "KV_") || anew(ObjectBucket, "OBJ_")
	if !ends || step.State["state"] == "expired" || changes(step, "stream") {
		return nil
	}
	for _, a := range step.Kind.Attrs {
		if a.Volatile {
			step.Plan[a.Name] = kind.Unknown
		}
	}
	step.Warnings = append(step.Warnings, fmt.Sprintf("The share %v ends with the earlier stream %q. This plan carries it over, so its target can read the new one.", step.State["id"], stream))
	return nil
}

// carryOver is the only change that the API has for a stream share.
func carryOver(ctx context.Context, env *engine.Env, k *engine.Kind, state, _ kind.Values, _ api.Object, _ string) (*api.Answer, error) {
	present, err := k.Load(ctx, env, state)
	if err != nil || present.Body["state"] != "ended" {
		return present, err
	}
	path := "/v1/stream-shares/" + textOf(state, "id") + "/actions/carry-over"
	return env.Client.Do(ctx, api.Call{Method: http.MethodPost, Path: path, Key: engine.RandomKey()})
}

// shareTarget says who gets a share, and for how long.
func shareTarget() []kind.Attr {
	return []kind.Attr{
		{Name: "target_account", Field: "target_account_id", Type: kind.String, Mode: kind.Follow, Change: kind.Replaced, Check: check.ID("acct"), Doc: "Id of an account of the same organisation; or target_public_key"},
		{Name: "target_public_key", Type: kind.String, Mode: kind.Follow, Change: kind.Replaced, Check: check.AccountKey, Doc: "Public key (`A…`) of an account of any organisation"},
		{Name: "auto_accept", Type: kind.Bool, Mode: kind.Follow, CreateOnly: true, Change: kind.Replaced, Doc: "Accept in the target's name; only within the organisation, where the default is true"},
		{Name: "expires_in", Type: kind.Duration, Mode: kind.Optional, CreateOnly: true, Change: kind.Replaced, Doc: "Life of the leave, from its creation; without it there is no end"},
		{Name: "expires_at", Type: kind.Time, Mode: kind.Computed, Doc: "End of the leave; null without end"},
	}
}

// Import takes subjects of another account in.
var Import = &engine.Kind{
	Name:         "import",
	Doc:          "Subjects of another account that appear in this one. Needs a share of the export, unless that asks for none; a share for the account is found by itself.",
	Collection:   "/v1/accounts/{account}/imports",
	Item:         "/v1/imports/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "ImportCreate", PatchSchema: "ImportPatch", ObjectSchema: "Import",
	DryRun:   true,
	Example:  "such as acme/prod/billing/order-events",
	Shape:    flattenSync,
	Validate: validateImport,
	Plan:     onlyOneWhenNew("remote_account", "remote_public_key", "share"),
	Amend:    amendImport,
	Related:  []string{"subject", "share_id"},
	Attrs: append(append([]kind.Attr{
		id("`imp_…`"),
		slug("Name, unique in the account"),
		account(kind.Refused, "import"),
		{Name: "remote_account", Field: "remote_account_id", Type: kind.String, Mode: kind.Follow, Change: kind.Replaced, Check: check.ID("acct"), Doc: "Id of the exporting account, of the same organisation; or remote_public_key, or share"},
		{Name: "remote_public_key", Type: kind.String, Mode: kind.Follow, Change: kind.Replaced, Check: check.AccountKey, Doc: "Public key (`A…`) of the exporting account"},
		{Name: "share", Field: "share_id", Type: kind.String, Mode: kind.Follow, Change: kind.Replaced, Check: check.ID("shr"), Doc: "Id of the share that gives leave"},
		{Name: "type", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, OneOf: []string{"stream", "service"}, Doc: "As the export"},
		{Name: "subject", Type: kind.String, Mode: kind.Follow, Unset: kind.ByServer, Check: check.Subject, Doc: "The exporter's subject, or a part of it; with a share its subject by default"},
		{Name: "local_subject", Type: kind.String, Mode: kind.Follow, Doc: "The subject here; by default the same. `$1` and `*` refer to wildcards of subject"},
		boolean("share_connection_info", "Whether the service sees who asks"),
		boolean("allow_trace", "Whether message traces come in (streams)"),
		{Name: "activation_token_wo", Field: "activation_token", Type: kind.String, Mode: kind.Optional, WriteOnly: true, Sensitive: true, Doc: "An activation JWT that the exporter gave out by hand; never kept (Terraform 1.11)"},
		{Name: "activation_token_wo_version", Type: kind.Int, Mode: kind.Optional, Local: true, Doc: "Raise it to send activation_token_wo again"},
		destructive("import"),
		{Name: "activation", Type: kind.String, Mode: kind.Computed, Volatile: true, Doc: "Where the leave comes from: `none`, `share` or `own_token`"},
		{Name: "state", Type: kind.String, Mode: kind.Computed, Volatile: true, Doc: "`active`, `pending`, `revoked` or `broken`"},
		{Name: "expires_at", Type: kind.Time, Mode: kind.Computed, Volatile: true, Doc: "End of the leave"},
		timeouts(),
	}, synced()...), stamps()...),
}

// changeExport waits until the shares allow a new subject. The service reissues them in the background, and refuses imports of
// that subject until then.
func changeExport(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	if len(patch) == 0 {
		return k.Load(ctx, env, state)
	}
	answer, err := k.PatchItem(ctx, env, state, patch, etag)
	if err != nil || patch["subject"] == nil || plan["wait_for"] != "synced" {
		return answer, err
	}
	shares, _ := env.List(ctx, "/v1/exports/{id}/shares", state, nil)
	for _, share := range shares {
		for inForce(nil, share) {
			// A share that this token cannot see has no import in this configuration.
			offer, err := read(ctx, env, "/v1/accounts/{target_account_id}/offers/{id}", share)
			if err != nil || offer["subject"] == answer.Body["subject"] {
				break
			}
			// The next read fails once the time is up.
			time.Sleep(300 * time.Millisecond)
		}
	}
	return answer, nil
}

// A share that was accepted in the target's name was decided the moment it was made.
func shapeShare(object api.Object) api.Object {
	return with(object, "auto_accept", object["decided_at"] == object["created_at"])
}

// onlyOneWhenNew refuses a new object that names another account or a member in several ways. An existing object has all of them in its state, so a
// configuration that Terraform generates from it has them too. A changed one replaces the object, which is then planned as new.
func onlyOneWhenNew(names ...string) func(context.Context, *engine.Env, *engine.PlanStep) error {
	return func(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
		set := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !known(step.Config, name) })
		if step.State == nil && len(set) > 1 {
			return fmt.Errorf("set only one of %s to make a new %s", strings.Join(set, " and "), step.Kind.TypeName())
		}
		return nil
	}
}

func validateShare(config kind.Values) []engine.Fault {
	if config["target_account"] == nil && config["target_public_key"] == nil {
		return []engine.Fault{{Attr: "target_account", Text: "Set target_account, or target_public_key for another organisation."}}
	}
	return nil
}

func validateImport(config kind.Values) []engine.Fault {
	if config["remote_account"] == nil && config["remote_public_key"] == nil && config["share"] == nil {
		return []engine.Fault{{Attr: "remote_account", Text: "Set exactly one of remote_account, remote_public_key and share."}}
	}
	if config["share"] == nil && config["subject"] == nil {
		return []engine.Fault{{Attr: "subject", Text: "Needed where no share says it."}}
	}
	return nil
}
