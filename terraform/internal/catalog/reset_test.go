package catalog

import (
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestAConsumerThatIsMadeAnewGoesOnAfterItsAckFloorUnlessItsStartMoves(t *testing.T) {
	const consumers = " /v1/accounts/a/streams/S/consumers"
	for policy, resets := range map[string]bool{"all": true, "new": false} {
		script := []exchange{{"GET" + consumers + "/c", `{"ack_floor":{"stream_seq":"41"}}`}, {"DELETE" + consumers + `/c "v1"`, `{}`},
			{"POST" + consumers + ` {"ack_policy":"none","deliver_policy":"` + policy + `","name":"c"}`, `{}`}}
		if resets {
			script = append(script, exchange{"POST" + consumers + `/c/actions/reset {"seq":"42"}`, `{}`})
		}
		state := kind.Values{"account": "a", "stream": "S", "name": "c", "ack_policy": "explicit", "deliver_policy": "all", "on_immutable_change": "reset"}
		plan := with(with(state, "ack_policy", "none"), "deliver_policy", policy)
		if _, err := Consumer.Change(t.Context(), scripted(t, script...), Consumer, state, plan, nil, `"v1"`); err != nil {
			t.Error(err)
		}
	}
}
