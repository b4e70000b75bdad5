package functions

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/nats-io/nkeys"
)

// run gives the result as Terraform shows it, or the error.
func run(t *testing.T, f function.Function, texts ...string) string {
	t.Helper()
	var definition function.DefinitionResponse
	f.Definition(t.Context(), function.DefinitionRequest{}, &definition)
	var arguments []attr.Value
	for _, text := range texts {
		arguments = append(arguments, types.StringValue(text))
	}
	var resp function.RunResponse
	resp.Result, _ = definition.Definition.Return.NewResultData(t.Context())
	f.Run(t.Context(), function.RunRequest{Arguments: function.NewArgumentsData(arguments)}, &resp)
	if resp.Error != nil {
		return "error: " + resp.Error.Text
	}
	return resp.Result.Value().String()
}

func TestResultsAndRefusals(t *testing.T) {
	pair, _ := nkeys.CreateUser(nkeys.AlgEd25519)
	raw, _ := pair.Seed()
	public, _ := pair.PublicKey()
	seed := string(raw)
	creds := "-----BEGIN NATS USER JWT-----\r\nj.w.t\r\n------END NATS USER JWT------\n-----BEGIN USER NKEY SEED-----\n" + seed + "\n------END USER NKEY SEED------"
	for _, each := range [][2]string{
		{run(t, durationSeconds{}, "1m1500ms"), "61.5"},
		{run(t, durationSeconds{}, "soon"), "error"},
		{run(t, subjectMatches{}, "a.*", "a.b"), "true"},
		{run(t, subjectMatches{}, "a.b", "a.*"), "false"},
		{run(t, subjectMatches{}, "a.*", "a..b"), "error: a..b is no subject"},
		{run(t, nkeyType{}, public[1:]), "<null>"},
		{run(t, nkeyType{}, seed), "error: this is a seed"},
		{run(t, parseCreds{}, creds), fmt.Sprintf(`{"jwt":"j.w.t","public_key":%q,"seed":%q}`, public, seed)},
		{run(t, parseCreds{}, creds[:70]), "error: this is no .creds file"},
		{run(t, parseCreds{}, strings.Replace(creds, seed, seed[:50], 1)), "error: the seed of the .creds file is damaged"},
	} {
		if !strings.HasPrefix(each[0], each[1]) {
			t.Errorf("got %s, want %s", each[0], each[1])
		}
	}
	for name, create := range map[string]func(nkeys.Alg) (nkeys.KeyPair, error){"user": nkeys.CreateUser, "account": nkeys.CreateAccount,
		"operator": nkeys.CreateOperator, "server": nkeys.CreateServer, "cluster": nkeys.CreateCluster, "curve": nkeys.CreateCurveKeys} {
		algorithm := nkeys.AlgEd25519
		if name == "curve" {
			algorithm = nkeys.AlgX25519
		}
		pair, _ := create(algorithm)
		key, _ := pair.PublicKey()
		if got := run(t, nkeyType{}, key+"\n"); got != `"`+name+`"` {
			t.Errorf("%s: %s", name, got)
		}
	}
}
