package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
)

func TestOnlyRefusalsThatAnotherObjectCausesAreConflicts(t *testing.T) {
	k := &Kind{Related: []string{"bindings"}}
	for answer, want := range map[string]bool{
		`{"code":"broker_rejected","params":{"err_code":10100}}`:                                           true,
		`{"code":"broker_rejected","params":{"limit":"exports"}}`:                                          true,
		`{"code":"broker_rejected","params":{"err_code":10002,"restricted":true}}`:                         false,
		`{"code":"broker_rejected","params":{"err_code":10052},"detail":"max age is negative"}`:            false,
		`{"code":"broker_rejected","params":{"err_code":10052},"detail":"detected cycle"}`:                 true,
		`{"code":"validation_failed","invalid_parameters":[{"field":"bindings[0].schema"}]}`:               true,
		`{"code":"validation_failed","invalid_parameters":[{"field":"bindings"},{"field":"description"}]}`: false,
		`{"code":"state_conflict","params":{"streams":["S"]}}`:                                             true,
		`{"code":"deletion_protected"}`:                                                                    false,
	} {
		problem := &api.Problem{}
		if err := json.Unmarshal([]byte(answer), problem); err != nil {
			t.Fatal(err)
		}
		if got := k.IsConflict(fmt.Errorf("wrapped: %w", problem)); got != want {
			t.Errorf("%s is a conflict: %v", answer, got)
		}
	}
}

func TestARefusedWriteIsRepeatedOnlyAfterAnotherChange(t *testing.T) {
	env, refusal, tries := &Env{}, &api.Problem{Code: "subject_overlap"}, 0
	defer env.begin()(false)
	endOther := env.begin()
	err := (&Kind{}).Patiently(t.Context(), env, false, func() error {
		if tries++; tries == 1 {
			go endOther(true)
		}
		return refusal
	})
	if !errors.Is(err, refusal) || tries != 2 {
		t.Errorf("%d tries ended with %v", tries, err)
	}
}

func TestOnlyUpdatesThatWaitForEachOtherFormACircle(t *testing.T) {
	var waiting swaps
	for _, each := range []struct {
		scope, has, wants string
		circle            int
	}{
		{"x", "a.>", "b.1", 0},
		{"x", "tail", "a.1", 0},
		{"y", "b.*", "a.2", 0},
		{"x", "b.*", "c", 0},
		{"x", "c", "a.2", 3},
	} {
		s := &swap{scope: each.scope, has: subjectsIn{subjects: []string{each.has}}, wants: subjectsIn{subjects: []string{each.wants}}}
		if got := len(waiting.join(s)); got != each.circle {
			t.Errorf("%v is in a circle of %d", each, got)
		}
	}
}
