package catalog

import (
	"regexp"
	"strings"
)

var (
	invisibleMarks = strings.NewReplacer("\u200b", "", "\u200e", "", "\u200f", "", "\u2060", "", "\ufeff", " ")
	finalSeparator = regexp.MustCompile(` ?[,;]$`)
	namedAddress   = regexp.MustCompile(`^(?:"[^"]*" ?|[^<>@]*)<([^<>]*)>$`)
	mailtoScheme   = regexp.MustCompile(`(?i)^mailto:`)
)

// bareAddress is the address that the API reads from `Name <a@example.com>` or `mailto:a@example.com`.
func bareAddress(typed string) string {
	text := strings.Join(strings.Fields(invisibleMarks.Replace(typed)), " ")
	text = finalSeparator.ReplaceAllString(text, "")
	if named := namedAddress.FindStringSubmatch(text); named != nil {
		text = strings.TrimSpace(named[1])
	}
	return mailtoScheme.ReplaceAllString(text, "")
}

// foldedAddress is for addresses that the API keeps in lower case.
func foldedAddress(typed string) string { return folded(bareAddress(typed)) }
