package catalog

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestAddressesAreReadAsTheAPIReadsThem(t *testing.T) {
	text, err := os.ReadFile("../../../tests/mail-addresses.json")
	if err != nil {
		t.Fatal(err)
	}
	var samples map[string]string
	if err := json.Unmarshal(text, &samples); err != nil {
		t.Fatal(err)
	}
	for typed, want := range samples {
		if got := bareAddress(typed); got != want {
			t.Errorf("%q gives %q, want %q", typed, got, want)
		}
	}
}

func TestStoredNamesAndAddressesAreNoChange(t *testing.T) {
	for _, c := range []struct {
		of              *engine.Kind
		attr            string
		written, stored any
	}{
		{AlertRule, "name", " Storage full ", "Storage full"},
		{NotificationChannel, "name", "On call / EU ", "On call / EU"},
		{NotificationChannel, "email", "Ada <Ada@b.org>", "Ada@b.org"},
		{RoleAssignment, "email", "Ada <Ada@b.org>", "ada@b.org"},
		{Budget, "recipients", []any{"Ada <Ada@b.org>", "ada@b.org"}, []any{"ada@b.org"}},
	} {
		a := c.of.Attrs[slices.IndexFunc(c.of.Attrs, func(a kind.Attr) bool { return a.Name == c.attr })]
		if !kind.Same(a, c.written, c.stored) {
			t.Errorf("%s.%s: %q differs from %q", c.of.Name, c.attr, c.written, c.stored)
		}
		if text, ok := c.written.(string); ok && a.Check != nil && a.Check.Fault(text) != "" {
			t.Errorf("%s.%s refuses %q", c.of.Name, c.attr, text)
		}
	}
}
