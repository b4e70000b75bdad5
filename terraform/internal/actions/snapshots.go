package actions

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const snapshotPoll = time.Second

var restoredSize = kind.Attr{Name: "max_bytes", Type: kind.Size}

// job is an action that starts work on a snapshot and waits for its end.
type job struct {
	invocation
	// run gives the report. The path is that of the account's snapshots.
	run func(ctx context.Context, client *api.Client, path string, config kind.Values) (string, error)
}

func (j *job) Invoke(ctx context.Context, req action.InvokeRequest, resp *action.InvokeResponse) {
	config, err := kind.ValuesFrom(req.Config.Raw)
	if err == nil {
		err = j.env.Ready()
	}
	var path, report string
	if err == nil {
		path, err = engine.Expand("/v1/accounts/{account}/snapshots", config)
	}
	if err == nil {
		report, err = j.run(ctx, j.env.Client, path, config)
	}
	if err != nil {
		resp.Diagnostics.AddError("Cannot run "+j.call.name, err.Error())
		return
	}
	resp.SendProgress(action.InvokeProgressEvent{Message: report})
}

func snapshotStream() action.Action {
	return &job{run: takeSnapshot, invocation: invocation{call: &call{
		name: "snapshot_stream",
		doc: "Takes a snapshot of a stream or bucket and waits until it is ready. Trigger it `before_update` to have one from before a change. " +
			"An account keeps at most 20 besides the scheduled ones; delete old ones in the console or the API.",
		attrs: map[string]schema.Attribute{
			"account":           ofAccount(),
			"stream":            text(true, "Name of the stream, or the `stream_name` of a bucket."),
			"description":       text(false, "At most 200 characters."),
			"include_consumers": schema.BoolAttribute{Optional: true, MarkdownDescription: "Keep consumers and their positions; default `true` for a stream and `false` for a bucket."},
		},
	}}}
}

func restoreSnapshot() action.Action {
	return &job{run: restoreFromSnapshot, invocation: invocation{call: &call{
		name: "restore_snapshot",
		doc:  "Makes a new stream from a snapshot and waits until it is there. Import it as a `penstock_stream` to manage it.",
		attrs: map[string]schema.Attribute{
			"account":   ofAccount(),
			"snapshot":  ruled(false, "Id of the snapshot. Set this or `newest_of`.", kind.Attr{Name: "snapshot", Check: check.ID("snap")}),
			"newest_of": text(false, "Name of a stream, whose newest snapshot that is ready is restored."),
			"name":      ruled(true, "Name of the new stream. A bucket comes back under its own `stream_name`.", kind.Attr{Name: "name", Check: check.StreamName}),
			"subjects":  schema.ListAttribute{Optional: true, ElementType: types.StringType, MarkdownDescription: "Its subjects for new messages."},
			"max_bytes": ruled(false, "Its byte limit, such as `2GiB`, which must hold the snapshot. Default: none, or the former one with `keep_settings`.", restoredSize),
			"keep_settings": schema.BoolAttribute{Optional: true,
				MarkdownDescription: "Keep subjects, mirror, sources, republishing, schedules, `max_age` and `max_bytes`; default `false`."},
		},
		fault: func(config kind.Values) string {
			if (config["snapshot"] == nil) == (config["newest_of"] == nil) {
				return "Set exactly one of snapshot and newest_of."
			}
			return ""
		},
	}}}
}

func takeSnapshot(ctx context.Context, client *api.Client, path string, config kind.Values) (string, error) {
	body, err := fields(config, kind.Attr{Name: "stream"}, kind.Attr{Name: "description"}, kind.Attr{Name: "include_consumers", Type: kind.Bool})
	if err != nil {
		return "", err
	}
	answer, err := client.Do(ctx, api.Call{Method: http.MethodPost, Path: path, Body: body, Key: engine.RandomKey()})
	if err != nil {
		return "", err
	}
	id := api.Text(answer.Body, "id")
	snapshot, err := awaitSnapshot(ctx, client, path+"/"+url.PathEscape(id), func(snapshot api.Object) api.Object { return snapshot })
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("Snapshot %s has %s messages.", id, api.Text(snapshot, "messages")), nil
}

func restoreFromSnapshot(ctx context.Context, client *api.Client, path string, config kind.Values) (string, error) {
	body, err := fields(config, kind.Attr{Name: "name"}, kind.Attr{Name: "subjects", Type: kind.List}, kind.Attr{Name: "keep_settings", Type: kind.Bool}, restoredSize)
	if err != nil {
		return "", err
	}
	id := api.Text(config, "snapshot")
	if id == "" {
		if id, err = newestSnapshot(ctx, client, path, api.Text(config, "newest_of")); err != nil {
			return "", err
		}
	}
	path += "/" + url.PathEscape(id)
	if _, err = client.Do(ctx, api.Call{Method: http.MethodPost, Path: path + "/actions/restore", Body: body, Key: engine.RandomKey()}); err != nil {
		return "", err
	}
	restore, err := awaitSnapshot(ctx, client, path, func(snapshot api.Object) api.Object {
		restore, _ := snapshot["restore"].(api.Object)
		return restore
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("Restored %s as %s.", id, api.Text(restore, "stream")), nil
}

func newestSnapshot(ctx context.Context, client *api.Client, path, stream string) (string, error) {
	newest := ""
	for snapshot, err := range client.Pages(ctx, path, url.Values{"filter[stream]": {stream}}) {
		if err != nil {
			return "", err
		}
		if api.Text(snapshot, "state") == "ready" {
			newest = api.Text(snapshot, "id")
		}
	}
	if newest == "" {
		return "", fmt.Errorf("stream %s has no snapshot that is ready", stream)
	}
	return newest, nil
}

// awaitSnapshot reads the snapshot until the work, which is the snapshot itself or its restore, has ended.
func awaitSnapshot(ctx context.Context, client *api.Client, path string, workOf func(api.Object) api.Object) (api.Object, error) {
	for {
		snapshot, err := client.Get(ctx, path, nil)
		if err != nil {
			return nil, err
		}
		work := workOf(snapshot)
		switch api.Text(work, "state") {
		case "ready", "done":
			return work, nil
		case "failed":
			return nil, errors.New(api.Text(work, "error"))
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("the work on %s goes on: %w", path, ctx.Err())
		case <-time.After(snapshotPoll):
		}
	}
}
