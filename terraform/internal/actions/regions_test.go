package actions

import (
	"reflect"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestMirrorAndPromoteCallOperationsOfTheDocument(t *testing.T) {
	doc, err := contract.Load()
	if err != nil {
		t.Fatal(err)
	}
	config := kind.Values{"account": "a", "stream": "S", "region": "west", "failover": true, "planned": true, "subjects": []any{"s.>"}}
	for each, want := range map[*call]api.Object{mirrorStream(): {"region": "west", "failover": true}, promoteMirror(): {"subjects": []any{"s.>"}, "planned": true}, failBack(): {}} {
		path, body, err := each.request(config)
		if err != nil || !doc.Has("POST", path) || !reflect.DeepEqual(body, want) {
			t.Errorf("%s: POST %s %v: %v", each.name, path, body, err)
		}
	}
}

func TestPromotionWarnsOfWhatStaysInTheOrigin(t *testing.T) {
	promote := promoteMirror()
	if got := promote.warn(api.Object{"origin": api.Object{"warning": "S may hold more."}}); got != "S may hold more." {
		t.Errorf("warning %q", got)
	}
	repeated := api.Object{"stream": api.Object{"name": "M"}, "origin": nil}
	if warning, report := promote.warn(repeated), promote.report(repeated); warning != "" || report != "M was promoted before." {
		t.Errorf("warning %q, report %q", warning, report)
	}
}
