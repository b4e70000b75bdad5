package engine

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestEachOperationHasItsOwnTimeout(t *testing.T) {
	values := kind.Values{"timeouts": kind.Values{"create": "3h"}}
	for _, each := range []struct {
		ofKind    time.Duration
		operation string
		want      time.Duration
	}{{time.Hour, "create", 3 * time.Hour}, {time.Hour, "delete", time.Hour}, {0, "delete", 10 * time.Minute}} {
		before := time.Now()
		ctx, cancel := (&Resource{kind: &Kind{Timeout: each.ofKind}}).within(t.Context(), values, each.operation)
		if deadline, _ := ctx.Deadline(); deadline.Before(before.Add(each.want)) || deadline.After(time.Now().Add(each.want)) {
			t.Errorf("%v: %v", each, deadline.Sub(before))
		}
		cancel()
	}
}

func TestAFailedOrCancelledOperationIsAnErrorWithItsCause(t *testing.T) {
	for _, state := range []string{"failed", "cancelled"} {
		err := AwaitOperation(t.Context(), nil, api.Object{"id": "op_1", "state": state, "error": "No room."})
		if fmt.Sprint(err) != "operation op_1 "+state+": No room." {
			t.Errorf("got %v", err)
		}
	}
}

func TestOnlyAnObjectThatIsSyncingAndIsWaitedForCanRunOutOfTime(t *testing.T) {
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, each := range []struct {
		waitFor, state string
		fails          bool
	}{{"synced", "syncing", true}, {"synced", "failed", false}, {"accepted", "syncing", false}} {
		object := api.Object{"sync": api.Object{"state": each.state}}
		if got, err := (&Kind{}).await(over, nil, object, kind.Values{"wait_for": each.waitFor}); got == nil || (err != nil) != each.fails {
			t.Errorf("%v: %v, %v", each, got, err)
		}
	}
}

func TestWhatTheAPITakesOnlyInAnUpdateFollowsTheCreateAndLosesNoSecret(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if got := fmt.Sprintf("%s %s %s %s", r.Method, r.URL, r.Header.Get("If-Match"), body); strings.TrimSpace(got) != `PATCH /v1/tokens/t "v1" {"disabled":true}` {
			t.Errorf("got %s", got)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"id":"t","disabled":true}`)
	}))
	t.Cleanup(server.Close)
	client, err := api.New(api.Config{Endpoint: server.URL, Token: contract.Token})
	if err != nil {
		t.Fatal(err)
	}
	k := &Kind{Item: "/v1/tokens/{id}", Attrs: []kind.Attr{{Name: "id", Mode: kind.Computed}, {Name: "disabled", Type: kind.Bool, Mode: kind.Follow, UpdateOnly: true}}}
	created := &api.Answer{ETag: `"v1"`, Body: api.Object{"id": "t", "disabled": false, "secret": "s"}}

	answer, err := k.afterwards(t.Context(), &Env{Client: client}, kind.Values{"disabled": true}, created)
	if err != nil || answer.Body["disabled"] != true || answer.Body["secret"] != "s" {
		t.Errorf("%v, %v", answer, err)
	}
}
