package quantity_test

import (
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

func TestMoneyIsReadExactly(t *testing.T) {
	for text, want := range map[string]quantity.Money{
		"250 USD":               {Minor: 25000, Currency: "USD"},
		" 19.99usd ":            {Minor: 1999, Currency: "USD"},
		"EUR 12,5":              {Minor: 1250, Currency: "EUR"},
		"0,07\u00a0EUR":         {Minor: 7, Currency: "EUR"},
		"30000 JPY":             {Minor: 30000, Currency: "JPY"},
		"1.250 KWD":             {Minor: 1250, Currency: "KWD"},
		"90071992547409.93 GBP": {Minor: 9007199254740993, Currency: "GBP"},
	} {
		got, err := quantity.ParseMoney(text)
		if err != nil || got != want {
			t.Errorf("%q is %+v (%v), want %+v", text, got, err, want)
		}
		if again, err := quantity.ParseMoney(want.String()); err != nil || again != want {
			t.Errorf("%q comes back as %+v (%v)", want, again, err)
		}
	}
	if got := (quantity.Money{Minor: -7, Currency: "USD"}).String(); got != "-0.07 USD" {
		t.Errorf("a credit is written as %q", got)
	}
}

func TestUnclearMoneyIsRefusedWithItsCause(t *testing.T) {
	for text, cause := range map[string]string{
		"250": "currency code", "$250": "currency code", "": "currency code", "5k USD": "currency code",
		"1,000 USD": "thousands or decimals", "1.000 EUR": "thousands or decimals", "30,000 JPY": "thousands or decimals", "1,250 KWD": "thousands or decimals",
		"1,000.50 USD": "separators", "1 000 EUR": "separators", "1'000 CHF": "separators", "-5 USD": "sign", "$5 USD": "symbol", "1e3 USD": "write it like",
		"0.0001 USD": "more decimals", "10.5 JPY": "more decimals", "99999999999999999999 USD": "too large",
	} {
		if got, err := quantity.ParseMoney(text); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q gives %+v, %v; want an error about %q", text, got, err, cause)
		}
	}
}
