// Package check holds the rules for names, subjects and keys that can be tested at plan time.
package check

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/nats-io/nkeys"
)

// Pattern is a rule by regular expression.
type Pattern struct {
	form *regexp.Regexp
	what string
}

// Describe the rule.
func (p Pattern) Describe() string { return p.what }

// Fault says what is wrong.
func (p Pattern) Fault(value string) string {
	if p.form.MatchString(value) {
		return ""
	}
	return fmt.Sprintf("%q does not fit: %s.", value, lowerFirst(p.what))
}

func lowerFirst(text string) string { return strings.ToLower(text[:1]) + text[1:] }

var (
	// Slug is a name of a project, an account, a group.
	Slug = Pattern{regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`), "Lower-case letters, digits and `-`, at most 63, not `-` at either end"}
	// PlanKey names a plan of the catalogue.
	PlanKey = Pattern{regexp.MustCompile(`^[a-z0-9_-]{1,64}$`), "Lower-case letters, digits, `_` and `-`"}
	// Percent is a threshold of a budget.
	Percent = Pattern{regexp.MustCompile(`^[1-9][0-9]{0,3}$`), "A whole percentage such as 80"}
	// UserName is the name of a user.
	UserName = Pattern{regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._@-]{0,61}[A-Za-z0-9])?$`), "Letters, digits and `._@-`, at most 63"}
	// BucketName is the name of a KV or object bucket.
	BucketName = Pattern{regexp.MustCompile(`^[A-Za-z0-9_-]{1,251}$`), "Letters, digits, `_` and `-`, at most 251"}
	// DisplayName is the name of an alert rule, channel, connector or edge site. The server trims it.
	DisplayName = Pattern{regexp.MustCompile(`^\s*[^\s\p{Cc}]\P{Cc}{0,99}\s*$`), "Any text on one line, at most 100 characters"}
	// BudgetName is the name of a budget. The server turns each run of white space into one space.
	BudgetName = Pattern{regexp.MustCompile(`^\s*\S(\S|\s+){0,199}\s*$`), "Any text, at most 200 characters"}
	// KvKey is a new key of a bucket.
	KvKey = Pattern{regexp.MustCompile(`^[-/_=A-Za-z0-9]+(\.[-/_=A-Za-z0-9]+)*$`), "Letters, digits, `-/_=` and `.` between them"}
	// DeviceTopic is an MQTT topic filter in a device's permissions.
	DeviceTopic = Pattern{regexp.MustCompile(`^(#|(\+|[^\s,/+#$]([^,/+#]*[^\s,/+#])?|(\+|[^\s,/+#$][^,/+#]*)?(/(\+|[^,/+#]*))*/(\+|#|[^,/+#]*[^\s,/+#])?)?)$`),
		"Levels joined by `/`, without commas, a leading `$` or spaces at either end; `+` for one level, `#` at the end for the rest"}
	// Tag is a tag of a user.
	Tag = Pattern{regexp.MustCompile(`^[^\s]{1,255}$`), "No spaces"}
)

// ID is an id of the API with one of the prefixes.
func ID(prefixes ...string) Pattern {
	return Pattern{regexp.MustCompile(`^(` + strings.Join(prefixes, "|") + `)_[0-9A-Z]{26}$`), "An id such as `" + prefixes[0] + "_01J…`"}
}

type nameRule struct{}

// StreamName is the name of a stream or consumer: whatever a NATS client can make.
var StreamName = nameRule{}

func (nameRule) Describe() string {
	return "At most 255 bytes, without white space and without `.`, `*`, `>`, `/` and `\\`"
}

func (n nameRule) Fault(value string) string {
	if value == "" || len(value) > 255 || strings.ContainsAny(value, ".*>/\\ \t\r\n\f\x00") {
		return fmt.Sprintf("%q does not fit: %s.", value, lowerFirst(n.Describe()))
	}
	return ""
}

type schemaNameRule struct{}

// SchemaName is a name in the schema registry.
var SchemaName = schemaNameRule{}

func (schemaNameRule) Describe() string {
	return "At most 255 bytes, without control characters or a leading `:.`"
}

func (s schemaNameRule) Fault(value string) string {
	name := strings.TrimSpace(value)
	if name == "" || len(name) > 255 || strings.HasPrefix(name, ":.") || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Sprintf("%q does not fit: %s.", value, lowerFirst(s.Describe()))
	}
	return ""
}

type literalRule struct{}

// LiteralSubject is a subject without wildcards.
var LiteralSubject = literalRule{}

func (literalRule) Describe() string { return "Tokens joined by `.`, without spaces and wildcards" }

func (l literalRule) Fault(value string) string {
	wrong := func(token string) bool { return token == "" || token == "*" || token == ">" }
	if strings.ContainsAny(value, " \t\r\n\x00") || slices.ContainsFunc(strings.Split(value, "."), wrong) {
		return fmt.Sprintf("%q does not fit: %s.", value, lowerFirst(l.Describe()))
	}
	return ""
}

type filterRule struct{ subjectRule }

// Filter is a subject filter, or "" for none.
var Filter = filterRule{}

func (f filterRule) Fault(value string) string {
	if value == "" {
		return ""
	}
	return f.subjectRule.Fault(value)
}

type subjectRule struct{}

// Subject is a subject or filter, wildcards allowed.
var Subject = subjectRule{}

func (subjectRule) Describe() string {
	return "Tokens joined by `.`, without spaces; `*` for one token, `>` at the end for the rest"
}

func (subjectRule) Fault(value string) string {
	if why := SubjectFault(value); why != "" {
		return fmt.Sprintf("%q is no subject: %s.", value, why)
	}
	return ""
}

// SubjectFault says why a text is no subject, or "".
func SubjectFault(subject string) string {
	if subject == "" {
		return "it is empty"
	}
	if len(subject) > 255 {
		return "it is longer than 255 bytes"
	}
	if strings.ContainsAny(subject, " \t\r\n\x00") {
		return "it has a space or a line break"
	}
	tokens := strings.Split(subject, ".")
	for i, token := range tokens {
		switch {
		case token == "":
			return "a token is empty; look for `..` or a dot at an end"
		case token == ">" && i < len(tokens)-1:
			return "`>` may only be the last token"
		}
	}
	return ""
}

// SubjectMatches tells whether a subject without wildcards is covered by a filter.
func SubjectMatches(filter, subject string) bool {
	want, have := strings.Split(filter, "."), strings.Split(subject, ".")
	for i, token := range want {
		switch {
		case token == ">" && i == len(want)-1:
			return len(have) > i
		case i >= len(have):
			return false
		case token != "*" && token != have[i]:
			return false
		}
	}
	return len(want) == len(have)
}

// SubjectsOverlap tells whether some subject matches both filters.
func SubjectsOverlap(one, other string) bool {
	left, right := strings.Split(one, "."), strings.Split(other, ".")
	for i := range min(len(left), len(right)) {
		if left[i] == ">" || right[i] == ">" {
			return true
		}
		if left[i] != right[i] && left[i] != "*" && right[i] != "*" {
			return false
		}
	}
	return len(left) == len(right)
}

type keyRule struct {
	prefix nkeys.PrefixByte
	what   string
	star   bool
}

var (
	// UserKey is a public user nkey.
	UserKey = keyRule{prefix: nkeys.PrefixByteUser, what: "A public user nkey (`U…`)"}
	// UserKeyOrAll is a public user nkey, or "*".
	UserKeyOrAll = keyRule{prefix: nkeys.PrefixByteUser, what: "A public user nkey (`U…`), or `*` for all users", star: true}
	// AccountKey is a public account nkey.
	AccountKey = keyRule{prefix: nkeys.PrefixByteAccount, what: "A public account nkey (`A…`)"}
	// CurveKey is a public key for encryption.
	CurveKey = keyRule{prefix: nkeys.PrefixByteCurve, what: "A public curve key (`X…`)"}
)

// SeedFault is the fault of a key field that holds a seed.
const SeedFault = "This is a seed, a secret. Make a new pair and give its public key: the seed may be in a log or in version control now."

// seedForm matches a seed that may be cut short, or a whole one inside a file.
var seedForm = regexp.MustCompile(`(?i)^S.{49}|S[OAUNCX][A-Z2-7]{56}`)

func (k keyRule) Describe() string { return k.what }

// LineBreaks removes line breaks from a key. Earlier releases accepted keys that have them.
var LineBreaks = strings.NewReplacer("\r", "", "\n", "")

// IsPublicKey tells whether the key is valid and of an algorithm that the service knows.
func IsPublicKey(key string) bool {
	algorithm := nkeys.Algorithm(key)
	return nkeys.IsValidPublicKey(key) && (algorithm == nkeys.AlgEd25519 || algorithm == nkeys.AlgX25519)
}

func (k keyRule) Fault(value string) string {
	if k.star && value == "*" {
		return ""
	}
	compact := strings.Join(strings.Fields(value), "")
	// A long post-quantum key has the look of a seed somewhere inside it.
	if upper := strings.ToUpper(compact); !strings.HasPrefix(upper, "S") && nkeys.Algorithm(upper).IsPostQuantum() {
		return "Post-quantum keys (ML-DSA, X-Wing) are not supported. Use an Ed25519 or X25519 key."
	}
	if seedForm.MatchString(compact) {
		return SeedFault
	}
	// No message repeats the value, which may be a damaged seed.
	clean := strings.ToUpper(compact)
	if nkeys.Prefix(clean) != k.prefix || !IsPublicKey(clean) {
		return fmt.Sprintf("The value does not fit: %s.", lowerFirst(k.what))
	}
	if LineBreaks.Replace(value) != clean {
		return "Write the key in upper case and without spaces."
	}
	return ""
}

type cidrRule struct{}

// CIDR is a network of addresses.
var CIDR = cidrRule{}

func (cidrRule) Describe() string { return "Networks such as `203.0.113.0/24` or `2001:db8::/32`" }

func (cidrRule) Fault(value string) string {
	if _, err := netip.ParsePrefix(value); err != nil {
		return fmt.Sprintf("%q is no network: write an address and a prefix length, such as 203.0.113.0/24.", value)
	}
	return ""
}
