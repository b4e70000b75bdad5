package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nkeys"
)

func TestSubjects(t *testing.T) {
	for _, good := range []string{"a", "a.b", "a.*.c", "a.>", ">", "*", "$JS.API.>", "ä.b"} {
		if why := SubjectFault(good); why != "" {
			t.Errorf("%q is refused: %s", good, why)
		}
	}
	for _, bad := range []string{"", "a b", "a..b", ".a", "a.", "a.>.b", "a\n", strings.Repeat("a", 256)} {
		if SubjectFault(bad) == "" {
			t.Errorf("%q is taken", bad)
		}
	}
}

func TestMatches(t *testing.T) {
	for _, each := range []struct {
		filter, subject string
		want            bool
	}{{"a.*", "a.b", true}, {"a.*", "a", false}, {"a.*", "a.b.c", false}, {"a.>", "a", false}, {"a.>", "a.b.c", true}, {">", "a", true}, {"a", "a", true}, {"a", "b", false}} {
		if got := SubjectMatches(each.filter, each.subject); got != each.want {
			t.Errorf("%s covers %s: %v", each.filter, each.subject, got)
		}
	}
}

func TestSeedIsNotRepeated(t *testing.T) {
	pair, _ := nkeys.CreateUser(nkeys.AlgEd25519)
	seed, _ := pair.Seed()
	public, _ := pair.PublicKey()
	fault := UserKey.Fault(string(seed))
	if fault == "" || strings.Contains(fault, string(seed)) {
		t.Errorf("a seed gives %q", fault)
	}
	if why := UserKey.Fault(public); why != "" {
		t.Error(why)
	}
	if AccountKey.Fault(public) == "" {
		t.Error("a user key is taken for an account key")
	}
	if UserKeyOrAll.Fault("*") != "" || UserKey.Fault("*") == "" {
		t.Error("only a revocation takes *")
	}
	if UserKey.Fault(public[:55]+"A") == "" && public[55] != 'A' {
		t.Error("a damaged key is taken")
	}
}

func TestAKeyOfAnotherAlgorithmIsRefused(t *testing.T) {
	pair, _ := nkeys.CreateUser(nkeys.AlgMLDSA44)
	public, _ := pair.PublicKey()
	if fault := UserKey.Fault(public); !strings.HasPrefix(fault, "Post-quantum keys") {
		t.Errorf("an ML-DSA key gets %q", fault)
	}
}

func TestPastedKeysNameTheirFault(t *testing.T) {
	for rule, algorithm := range map[keyRule]nkeys.Alg{AccountKey: nkeys.AlgEd25519, CurveKey: nkeys.AlgX25519} {
		pair, _ := nkeys.CreatePair(rule.prefix, algorithm)
		raw, _ := pair.Seed()
		public, _ := pair.PublicKey()
		seed := string(raw)
		for _, pasted := range []string{seed, " " + seed, strings.ToLower(seed), seed[:20] + " " + seed[20:], seed[:55], public + "\n" + seed, "---BEGIN---\n" + seed + "\n---END---"} {
			if fault := rule.Fault(pasted); fault != SeedFault {
				t.Errorf("%q gives %q", pasted, fault)
			}
		}
		if fault := rule.Fault(seed[1:]); fault == "" || strings.Contains(fault, seed[1:]) {
			t.Errorf("a damaged seed gives %q", fault)
		}
		if fault := rule.Fault(" " + strings.ToLower(public)); !strings.Contains(fault, "upper case") {
			t.Errorf("a key in lower case gives %q", fault)
		}
		if fault := rule.Fault(public) + rule.Fault(public+"\n"); fault != "" {
			t.Error(fault)
		}
	}
}

func TestRulesAtTheirEdges(t *testing.T) {
	longest := strings.Repeat("a", 255)
	for _, each := range []struct {
		rule      interface{ Fault(string) string }
		good, bad []string
	}{
		{StreamName, []string{longest, "ä"}, []string{longest + "a", "", "a.b", "a/b", "a*"}},
		{SchemaName, []string{" " + longest, "a/b:.c"}, []string{longest + "a", " ", ":.a", "a\x01"}},
		{LiteralSubject, []string{"a.b*"}, []string{"a.*", "a.>", "a..b", "a b"}},
		{Filter, []string{"", longest, "a.>"}, []string{">.a"}},
		{CIDR, []string{"203.0.113.0/24", "2001:db8::/32"}, []string{"203.0.113.1", "203.0.113.0/33"}},
	} {
		for _, value := range append(each.good, each.bad...) {
			if fault := each.rule.Fault(value); (fault == "") != slices.Contains(each.good, value) {
				t.Errorf("%T %q: %q", each.rule, value, fault)
			}
		}
	}
}

func TestSubjectsOverlap(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"a.>", "a.b.c"}: true, {"a.*", "*.b"}: true, {"a.b", "a.b"}: true, {">", "a"}: true,
		{"a.>", "a"}: false, {"a.*", "a.b.c"}: false, {"a.b", "a.c"}: false, {"a.>", "b.>"}: false,
	} {
		if SubjectsOverlap(pair[0], pair[1]) != want || SubjectsOverlap(pair[1], pair[0]) != want {
			t.Errorf("%v: want %v", pair, want)
		}
	}
}
