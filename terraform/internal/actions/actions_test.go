package actions

import (
	"encoding/json"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestEveryAttributeOfAnActionReachesItsRequest(t *testing.T) {
	doc, err := contract.Load()
	if err != nil {
		t.Fatal(err)
	}
	const stream, consumer, noon = "accounts/a/streams/S/actions/", "accounts/a/streams/S/consumers/c/actions/", "2030-01-02T12:00:00Z"
	required := kind.Values{"account": "a", "stream": "S", "consumer": "c", "stream_share": "s", "user": "u",
		"signing_key_group": "g", "public_key": "U1", "region": "west", "until": noon}
	calls, untried := map[string]*call{}, map[string]bool{}
	for _, newAction := range All() {
		if each, ok := newAction().(*invocation); ok {
			calls[each.call.name] = each.call
			for attr := range each.call.attrs {
				untried[each.call.name+"."+attr] = true
			}
		}
	}
	for _, each := range []struct {
		name       string
		config     kind.Values
		path, body string
	}{
		{"rotate_signing_key", kind.Values{"overlap": "30s"}, "signing-key-groups/g/actions/rotate", `{"overlap":"30s"}`},
		{"rotate_credential", kind.Values{"ttl": "1m30s", "overlap": "30s"}, "users/u/actions/rotate", `{"overlap":"30s","public_key":"U1","ttl":"1m30s"}`},
		{"purge_stream", kind.Values{"subject": "x.*", "seq": int64(7)}, stream + "purge", `{"seq":"7","subject":"x.*"}`},
		{"purge_stream", kind.Values{"keep": int64(3)}, stream + "purge", `{"keep":"3"}`},
		{"pause_consumer", kind.Values{}, consumer + "pause", `{"pause_until":"` + noon + `"}`},
		{"resume_consumer", kind.Values{}, consumer + "resume", `null`},
		{"move_consumer", kind.Values{"time": noon}, consumer + "reset", `{"time":"` + noon + `"}`},
		{"move_consumer", kind.Values{"to": "end"}, consumer + "reset", `{"to":"end"}`},
		{"move_consumer", kind.Values{"seq": int64(7)}, consumer + "reset", `{"seq":"7"}`},
		{"redrive_dead_letters", kind.Values{"rate": int64(5), "subject": "x"}, consumer + "redrive", `{"all":true,"rate":5,"subject":"x"}`},
		{"accept_stream_offer", kind.Values{}, "accounts/a/stream-offers/s/actions/accept", `{}`},
		{"restore", kind.Values{}, "accounts/a/actions/restore", `null`},
		{"restore", kind.Values{"stream": "S"}, stream + "restore", `null`},
		{"restore", kind.Values{"kv_bucket": "B"}, "accounts/a/kv/B/actions/restore", `null`},
		{"restore", kind.Values{"object_bucket": "B"}, "accounts/a/objects/B/actions/restore", `null`},
		{"mirror_stream", kind.Values{"name": "M", "failover": false}, stream + "mirror", `{"failover":false,"name":"M","region":"west"}`},
		{"promote_mirror", kind.Values{"subjects": []any{"x"}, "planned": true}, stream + "promote", `{"planned":true,"subjects":["x"]}`},
		{"fail_back", kind.Values{}, stream + "fail-back", `{}`},
		{"republish_uncopied", kind.Values{}, stream + "republish-uncopied", `{}`},
		{"mirror_account", kind.Values{"dry_run": true}, "accounts/a/actions/mirror", `{"region":"west"}`},
		{"switch_account", kind.Values{"planned": false}, "accounts/a/actions/switch", `{"planned":false}`},
		{"switch_account", kind.Values{"region": "west", "planned": true, "dry_run": true}, "accounts/a/actions/switch", `{"planned":true,"region":"west"}`},
		{"return_account", kind.Values{"republish": true, "dry_run": true}, "accounts/a/actions/return", `{"republish":true}`},
	} {
		for attr, declared := range calls[each.name].attrs {
			if declared.IsRequired() {
				each.config[attr] = required[attr]
			}
			if each.config[attr] != nil {
				delete(untried, each.name+"."+attr)
			}
		}
		path, body, err := calls[each.name].request(each.config)
		sent, _ := json.Marshal(body)
		if err != nil || path != "/v1/"+each.path || !doc.Has("POST", path) || string(sent) != each.body {
			t.Errorf("%s: POST %s %s: %v", each.name, path, sent, err)
		}
	}
	for attr := range untried {
		t.Errorf("no row sets %s", attr)
	}
}

func TestAttributesThatExcludeEachOther(t *testing.T) {
	for _, each := range []struct {
		call   *call
		config kind.Values
		wrong  bool
	}{
		{purgeStream(), kind.Values{"seq": int64(1), "keep": int64(1)}, true},
		{purgeStream(), kind.Values{"keep": int64(-1)}, true},
		{purgeStream(), kind.Values{"keep": int64(0)}, false},
		{restore(), kind.Values{"stream": "S", "kv_bucket": "B"}, true},
		{restore(), kind.Values{"stream": "S"}, false},
		{restore(), kind.Values{}, false},
		{moveConsumer(), kind.Values{}, true},
		{moveConsumer(), kind.Values{"to": "end", "seq": int64(1)}, true},
		{moveConsumer(), kind.Values{"to": "middle"}, true},
		{moveConsumer(), kind.Values{"seq": int64(0)}, true},
		{moveConsumer(), kind.Values{"to": "start"}, false},
	} {
		if got := each.call.fault(each.config); (got != "") != each.wrong {
			t.Errorf("%s %v: %q", each.call.name, each.config, got)
		}
	}
}
