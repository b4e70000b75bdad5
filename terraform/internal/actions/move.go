package actions

import (
	"github.com/hashicorp/terraform-plugin-framework/action/schema"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func moveConsumer() *call {
	attrs := consumerAttrs()
	attrs["time"] = ruled(false, "Goes on at the first message stored at or after this time, RFC 3339.", kind.Attr{Name: "time", Type: kind.Time})
	attrs["to"] = text(false, "`start` or `end` of the stream.")
	attrs["seq"] = schema.Int64Attribute{Optional: true, MarkdownDescription: "Goes on at this stream sequence."}
	return &call{
		name:  "move_consumer",
		doc:   "Moves a consumer, to replay or skip messages. An interest stream deletes skipped messages that no other consumer needs.",
		attrs: attrs,
		fault: moveFault,
		request: func(config kind.Values) (string, api.Object, error) {
			path, err := engine.Expand("/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/reset", config)
			if err != nil {
				return "", nil, err
			}
			body, err := fields(config, kind.Attr{Name: "time"}, kind.Attr{Name: "to"}, kind.Attr{Name: "seq", Type: kind.Sequence})
			return path, body, err
		},
		report: func(answer api.Object) string {
			return "Moved. Messages not yet delivered: " + api.Text(answer, "num_pending") + "."
		},
	}
}

func moveFault(config kind.Values) string {
	given := 0
	for _, attr := range []string{"time", "to", "seq"} {
		if config[attr] != nil {
			given++
		}
	}
	if given != 1 {
		return "Set one of time, to and seq."
	}
	if to, known := config["to"].(string); known && to != "start" && to != "end" {
		return `to is "start" or "end".`
	}
	if seq, known := config["seq"].(int64); known && seq < 1 {
		return "seq is 1 or more."
	}
	return ""
}
