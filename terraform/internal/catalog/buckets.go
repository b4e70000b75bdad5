package catalog

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const copyBucket = "Add another bucket with the new setting, copy the contents, switch clients, then remove this one; or set allow_destructive_replace = true to lose them."

// KvBucket keeps values by key.
var KvBucket = &engine.Kind{
	Name:         "kv_bucket",
	Ref:          "bucket",
	Doc:          "A key-value bucket. Replicas, history, TTL and sizes change in place, the values stay.",
	Collection:   "/v1/accounts/{account}/kv",
	Item:         "/v1/accounts/{account}/kv/{name}",
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Identity:     []string{"account", "name"},
	CreateSchema: "KvBucketCreate", PatchSchema: "KvBucketPatch", ObjectSchema: "KvBucket",
	Whole:        true,
	DryRun:       true,
	Example:      "such as acme/prod/orders/settings",
	Shape:        tidy,
	Plan:         planKvBucket,
	Amend:        amendStorage,
	GuardDestroy: guardKvBucket,
	Orphans:      storageOrphans,
	Frees:        freesAccount,
	GuardReplace: guardName,
	Contents:     []engine.Content{{Title: "Keys", Path: "/v1/accounts/{account}/kv/{name}/entries", Field: "key"}, consumersOf("KV_{name}")},
	Attrs: bucketAttrs("kv bucket", kvBucketFields, []kind.Attr{
		{Name: "history", Doc: "Values kept of each key; the server's default is 1"},
		{Name: "max_value_size", Doc: "Largest value; -1 is the account's limit"},
		{Name: "limit_marker_ttl", Doc: "Life of the markers that expiry leaves; `0s` for none"},
		mirror("The bucket that this one is a copy of", copyBucket),
		{Name: "sources", Doc: "Buckets whose values it takes over", Attrs: source()},
		republish(),
	}),
}

// ObjectBucket keeps files.
var ObjectBucket = &engine.Kind{
	Name:         "object_bucket",
	Ref:          "bucket",
	Doc:          "An object bucket: files of any size, cut into messages.",
	Collection:   "/v1/accounts/{account}/objects",
	Item:         "/v1/accounts/{account}/objects/{name}",
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Identity:     []string{"account", "name"},
	CreateSchema: "ObjectBucketCreate", PatchSchema: "ObjectBucketPatch", ObjectSchema: "ObjectBucket",
	Whole:        true,
	DryRun:       true,
	Example:      "such as acme/prod/orders/invoices",
	Shape:        tidy,
	Plan:         planBucket,
	Amend:        amendStorage,
	GuardDestroy: guardObjectBucket,
	Orphans:      storageOrphans,
	Frees:        freesAccount,
	GuardReplace: guardName,
	Contents:     []engine.Content{{Title: "Objects", Path: "/v1/accounts/{account}/objects/{name}/items", Field: "name"}, consumersOf("OBJ_{name}")},
	Attrs:        append(bucketAttrs("object bucket", objectBucketFields, nil), kind.Attr{Name: "sealed", Type: kind.Bool, Mode: kind.Computed, Doc: "Whether nothing can be added any more"}),
}

func bucketAttrs(what string, fields, notes []kind.Attr) []kind.Attr {
	return slices.Concat([]kind.Attr{
		{Name: "id", Type: kind.String, Mode: kind.Computed, Doc: "`<account id>/<name>`"},
		account(kind.Refused, what),
	}, fromAPI(fields, copyBucket, slices.Concat(bucketNotes, notes)), []kind.Attr{
		{Name: "force_destroy", Type: kind.Bool, Mode: kind.Follow, Local: true, Default: false, Doc: "Lets a destroy delete a bucket that has contents"},
		permanent(),
		replaceDeleted(),
		destructive("bucket"),
		{Name: "stream_name", Type: kind.String, Mode: kind.Computed, Doc: "Name of the stream that carries it"},
		createdAt(),
		timeouts(),
	})
}

var bucketNotes = []kind.Attr{
	{Name: "name", Check: check.BucketName, Doc: "Name, unique among the account's buckets of this kind"},
	description(),
	{Name: "storage", Doc: "Where the contents are kept"},
	{Name: "num_replicas", Doc: "Copies: 1, 3 or 5; by default the project's `default_replicas`. An explicit 1 is allowed below its `min_replicas`. Changing it keeps the contents"},
	{Name: "max_bytes", Doc: "Bytes of the whole bucket; -1 is unlimited"},
	{Name: "ttl", Doc: "Life of its contents; `0s` is for ever"},
	{Name: "compression", Doc: "Whether it is compressed on disk"},
	placement(),
	metadata(),
	managed(),
	protection("the bucket"),
}

func planKvBucket(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	promotes(step)
	return planBucket(ctx, env, step)
}

func planBucket(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	planManaged(step)
	return planStorage(ctx, env, step)
}

const forceBucket = "To delete it all the same set force_destroy = true and apply; only then destroy it"

// filledBucket returns a bucket whose contents stop a destroy, or nil.
func filledBucket(ctx context.Context, env *engine.Env, state kind.Values, path, counter string) (api.Object, error) {
	if state["force_destroy"] == true {
		return nil, nil
	}
	bucket, err := read(ctx, env, path, state)
	if api.IsGone(err) || (err == nil && (bucket[counter] == nil || fmt.Sprint(bucket[counter]) == "0")) {
		return nil, nil
	}
	return bucket, err
}

func guardObjectBucket(ctx context.Context, env *engine.Env, state kind.Values) error {
	bucket, err := filledBucket(ctx, env, state, "/v1/accounts/{account}/objects/{name}", "bytes")
	if bucket == nil {
		return err
	}
	return fmt.Errorf("bucket %v holds %v bytes. %s", state["id"], bucket["bytes"], forceBucket)
}

// guardKvBucket lets a bucket go with the entries that this run destroys. Its count of values includes their delete markers.
func guardKvBucket(ctx context.Context, env *engine.Env, state kind.Values) error {
	bucket, err := filledBucket(ctx, env, state, "/v1/accounts/{account}/kv/{name}", "values")
	if bucket == nil {
		return err
	}
	// A copy may keep its values under the origin's subjects, where the list of keys does not find them.
	if bucket["mirror"] != nil || filled(bucket, "sources") {
		return fmt.Errorf("bucket %v holds %v values. %s", state["id"], bucket["values"], forceBucket)
	}
	path, err := engine.Expand("/v1/accounts/{account}/kv/{name}/entries", state)
	if err != nil {
		return err
	}
	for entry, err := range env.Client.Pages(ctx, path, nil) {
		if err != nil {
			return err
		}
		if key := api.Text(entry, "key"); !env.PlansToDestroy(entryKey(state, key)) {
			return engine.Occupiedf("bucket %v holds %v values, among them the key %q. %s", state["id"], bucket["values"], key, forceBucket)
		}
	}
	if state["delete_permanently"] == true {
		return guardHistory(ctx, env, state)
	}
	return nil
}

// guardHistory refuses to lose for good the earlier values of keys that were deleted outside this run.
func guardHistory(ctx context.Context, env *engine.Env, state kind.Values) error {
	path, err := engine.Expand(streamPath(state)+"/subjects", state)
	if err != nil {
		return err
	}
	for subject, err := range env.Client.Pages(ctx, path, nil) {
		if err != nil {
			return err
		}
		key := strings.TrimPrefix(api.Text(subject, "subject"), "$KV."+textOf(state, "name")+".")
		if own := entryKey(state, key); fmt.Sprint(subject["messages"]) != "1" && !env.PlansToDestroy(own) && !env.HasDestroyed(own) {
			return engine.Occupiedf("bucket %v holds earlier values of the key %q. %s", state["id"], key, forceBucket)
		}
	}
	return nil
}

// entryKey is KvEntry.Key, which the bucket cannot call without an initialisation cycle.
func entryKey(bucket kind.Values, key string) string {
	entry := engine.Kind{Name: entryName, Item: entryItem, ByName: true}
	return entry.Key(kind.Values{"account": bucket["account"], "bucket": bucket["name"], "key": key})
}
