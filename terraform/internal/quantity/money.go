package quantity

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Money is an amount in the minor unit of its currency, as the API counts it.
type Money struct {
	Minor    int64
	Currency string
}

// ISO 4217 currencies whose minor unit is not a hundredth.
var (
	withoutDecimals   = strings.Fields("BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF")
	withThreeDecimals = strings.Fields("BHD IQD JOD KWD LYD OMR TND")
)

var (
	currencyLast  = regexp.MustCompile(`^(.*[0-9])\pZ*([A-Z]{3})$`)
	currencyFirst = regexp.MustCompile(`^([A-Z]{3})\pZ*([0-9].*)$`)
	plainNumber   = regexp.MustCompile(`^([0-9]+)(?:([.,])([0-9]+))?$`)
)

func decimals(currency string) int {
	switch {
	case slices.Contains(withoutDecimals, currency):
		return 0
	case slices.Contains(withThreeDecimals, currency):
		return 3
	}
	return 2
}

// ParseMoney reads "250 USD", "EUR 12,50" and the like. It refuses what can be read in two ways, such as "1,000 USD".
func ParseMoney(text string) (Money, error) {
	var number, currency string
	clean := strings.ToUpper(strings.TrimSpace(text))
	if parts := currencyLast.FindStringSubmatch(clean); parts != nil {
		number, currency = parts[1], parts[2]
	} else if parts := currencyFirst.FindStringSubmatch(clean); parts != nil {
		number, currency = parts[2], parts[1]
	} else {
		return Money{}, fmt.Errorf("%q is not an amount with a currency code, such as \"250 USD\"", text)
	}
	parts := plainNumber.FindStringSubmatch(number)
	if parts == nil {
		return Money{}, fmt.Errorf("%q has a sign, a symbol or thousands separators: write it like \"1250 %s\"", text, currency)
	}
	whole, separator, fraction, places := parts[1], parts[2], parts[3], decimals(currency)
	switch {
	case len(fraction) == 3 && (places != 3 || separator == ","):
		return Money{}, fmt.Errorf("%q can mean thousands or decimals: leave thousands separators out", text)
	case len(fraction) > places:
		return Money{}, fmt.Errorf("%q has more decimals than %s, which has %d", text, currency, places)
	}
	minor, err := strconv.ParseInt(whole+fraction+strings.Repeat("0", places-len(fraction)), 10, 64)
	if err != nil {
		return Money{}, fmt.Errorf("%q is too large", text)
	}
	return Money{Minor: minor, Currency: currency}, nil
}

// String writes the amount with all decimals of its currency, such as "250.00 USD".
func (m Money) String() string {
	digits, negative := strings.CutPrefix(strconv.FormatInt(m.Minor, 10), "-")
	if places := decimals(m.Currency); places > 0 {
		digits = strings.Repeat("0", max(0, places+1-len(digits))) + digits
		digits = digits[:len(digits)-places] + "." + digits[len(digits)-places:]
	}
	if negative {
		digits = "-" + digits
	}
	return digits + " " + m.Currency
}

// SameMoney compares two texts by amount and currency.
func SameMoney(a, b string) bool {
	left, errLeft := ParseMoney(a)
	right, errRight := ParseMoney(b)
	return a == b || (errLeft == nil && errRight == nil && left == right)
}
