package actions

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func mirrorStream() *call {
	return &call{
		name: "mirror_stream",
		doc:  "Makes a mirror of a stream in another region, with the stream's limits and replicas. Import it as a `penstock_stream` to manage it.",
		attrs: map[string]schema.Attribute{
			"account":  ofAccount(),
			"stream":   text(true, "Name of the stream, or the `stream_name` of a bucket."),
			"region":   text(true, "Another of the account's `regions`."),
			"name":     ruled(false, "Name of the mirror; default: the stream's, `_` and the region in upper case.", kind.Attr{Name: "name", Check: check.StreamName}),
			"failover": schema.BoolAttribute{Optional: true, MarkdownDescription: "Copies the consumers too, and lets a promotion take over the stream's name, snapshot schedule, connectors and alert rules. Default: true for buckets, work queues, interest streams and streams that have failed over before; otherwise false."},
		},
		request: func(config kind.Values) (string, api.Object, error) {
			path, err := engine.Expand("/v1/accounts/{account}/streams/{stream}/actions/mirror", config)
			if err != nil {
				return "", nil, err
			}
			body, err := fields(config, kind.Attr{Name: "region"}, kind.Attr{Name: "name"}, kind.Attr{Name: "failover", Type: kind.Bool})
			return path, body, err
		},
		report: func(answer api.Object) string {
			return fmt.Sprintf("Made the mirror %s in %s.", api.Text(answer, "name"), api.Text(answer, "region"))
		},
	}
}

func promoteMirror() *call {
	return &call{
		name: "promote_mirror",
		doc: "Lets a mirror take the place of its origin, also while the origin's region is unreachable. An unreachable origin keeps what the mirror had not copied; a warning says so. " +
			"If the mirror is a `penstock_stream`, replace its `mirror` by `subjects` afterwards.",
		attrs: map[string]schema.Attribute{
			"account":  ofAccount(),
			"stream":   text(true, "Name of the mirror."),
			"subjects": schema.ListAttribute{Optional: true, ElementType: types.StringType, MarkdownDescription: "Its subjects from now on; default: those of the origin."},
			"planned":  schema.BoolAttribute{Optional: true, MarkdownDescription: "With true, a failover mirror is promoted only with all that its origin has confirmed. Otherwise the action fails, and the origin goes on. With false, it is promoted even if it cannot catch up. Default: nothing stays behind while the origin answers."},
		},
		request: func(config kind.Values) (string, api.Object, error) {
			path, err := engine.Expand("/v1/accounts/{account}/streams/{stream}/actions/promote", config)
			if err != nil {
				return "", nil, err
			}
			body, err := fields(config, kind.Attr{Name: "subjects", Type: kind.List}, kind.Attr{Name: "planned", Type: kind.Bool})
			return path, body, err
		},
		report: func(answer api.Object) string {
			stream, _ := answer["stream"].(api.Object)
			origin, _ := answer["origin"].(api.Object)
			if origin == nil {
				return api.Text(stream, "name") + " was promoted before."
			}
			return fmt.Sprintf("Promoted %s; it had copied up to sequence %s.", api.Text(stream, "name"), api.Text(origin, "mirror_last_seq"))
		},
		warn: func(answer api.Object) string {
			origin, _ := answer["origin"].(api.Object)
			return api.Text(origin, "warning")
		},
	}
}

func failBack() *call {
	return &call{
		name: "fail_back",
		doc: "Brings the work back to a stream that a failover has superseded, and waits until it serves again and the other stream is its standby. " +
			"Messages and redriven jobs that only it has are kept in a side stream, which a warning names.",
		attrs: map[string]schema.Attribute{
			"account": ofAccount(),
			"stream":  text(true, "Name of the superseded stream, or the `stream_name` of a bucket."),
		},
		request: func(config kind.Values) (string, api.Object, error) {
			path, err := engine.Expand("/v1/accounts/{account}/streams/{stream}/actions/fail-back", config)
			return path, api.Object{}, err
		},
		report: func(answer api.Object) string {
			return fmt.Sprintf("Failed back; %s is the standby now.", api.Text(answer, "live_stream"))
		},
		warn: func(answer api.Object) string {
			side := api.Text(answer, "side_stream")
			if side == "" {
				return ""
			}
			return fmt.Sprintf("Stream %s keeps what the failover may have left behind (messages: %s, redriven jobs: %v). The action penstock_republish_uncopied publishes them again.",
				side, api.Text(answer, "uncopied_messages"), answer["uncopied_redrives"])
		},
	}
}

func republishUncopied() *call {
	return &call{
		name: "republish_uncopied",
		doc:  "Publishes the messages that failing back has kept in a stream's side streams, and deletes those once they are empty. It fails if the stream refuses a message, which then stays.",
		attrs: map[string]schema.Attribute{
			"account": ofAccount(),
			"stream":  text(true, "Name of the stream that has failed back."),
		},
		request: func(config kind.Values) (string, api.Object, error) {
			path, err := engine.Expand("/v1/accounts/{account}/streams/{stream}/actions/republish-uncopied", config)
			return path, api.Object{}, err
		},
		report: func(answer api.Object) string {
			return fmt.Sprintf("Published %s messages again.", api.Text(answer, "messages"))
		},
	}
}
