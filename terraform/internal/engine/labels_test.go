package engine

import (
	"fmt"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestDefaultLabelsAreWrittenUnderOwnMetadataAndNotReadBack(t *testing.T) {
	k := &Kind{Attrs: []kind.Attr{{Name: "metadata"}}}
	env := &Env{Labels: map[string]string{"team": "red", "tier": "1", "site": "a"}}

	body := api.Object{"metadata": api.Object{"team": "blue", "tier": nil, "removed": nil}}
	k.addLabels(env, body)
	if got := fmt.Sprint(body["metadata"]); got != "map[removed:<nil> site:a team:blue tier:1]" {
		t.Errorf("written: %s", got)
	}

	stored := api.Object{"metadata": api.Object{"team": "red", "tier": "1", "site": "drifted", "own": "x"}}
	read := k.withoutLabels(env, stored, kind.Values{"metadata": kind.Values{"team": "red"}})
	if got := fmt.Sprint(read["metadata"]); got != "map[own:x site:drifted team:red]" {
		t.Errorf("read: %s", got)
	}

	plain := api.Object{}
	if (&Kind{}).addLabels(env, plain); len(plain) > 0 {
		t.Errorf("a kind without metadata gets %v", plain)
	}
}
