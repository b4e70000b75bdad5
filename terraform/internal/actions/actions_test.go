package actions

import (
	"reflect"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestActionsCallOperationsOfTheDocument(t *testing.T) {
	doc, err := contract.Load()
	if err != nil {
		t.Fatal(err)
	}
	config := kind.Values{"account": "a", "stream": "S", "consumer": "c", "stream_share": "s", "rate": int64(5), "seq": int64(7)}
	for each, want := range map[*call]api.Object{redriveDeadLetters(): {"all": true, "rate": int64(5)}, acceptStreamOffer(): {}, moveConsumer(): {"seq": "7"}} {
		path, body, err := each.request(config)
		if err != nil || !doc.Has("POST", path) || !reflect.DeepEqual(body, want) {
			t.Errorf("%s: POST %s %v: %v", each.name, path, body, err)
		}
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
