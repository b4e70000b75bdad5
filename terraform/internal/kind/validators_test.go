package kind

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

func TestBoundsIncludeBothEnds(t *testing.T) {
	for _, each := range []struct {
		attr      Attr
		good, bad []string
	}{
		{Attr{Type: Size, Min: 1 << 10, Max: 1 << 20}, []string{"1KiB", "1MiB"}, []string{"1023", "1048577"}},
		{Attr{Type: Duration, Min: int64(time.Minute), Max: int64(time.Hour)}, []string{"1m", "1h"}, []string{"59s", "1h1s"}},
		{Attr{Type: Time}, []string{"2027-01-31T12:00:00+01:00"}, []string{"2027-01-31"}},
	} {
		for _, value := range append(each.good, each.bad...) {
			if fault := (rule{each.attr}).fault(value); (fault == "") != slices.Contains(each.good, value) {
				t.Errorf("%s: %q", value, fault)
			}
		}
	}
	for value, wrong := range map[int64]bool{0: true, 1: false, 16: false, 17: true} {
		var resp validator.Int64Response
		rule{Attr{Type: Int, Min: 1, Max: 16}}.ValidateInt64(t.Context(), validator.Int64Request{ConfigValue: types.Int64Value(value)}, &resp)
		if resp.Diagnostics.HasError() != wrong {
			t.Errorf("%d: %v", value, resp.Diagnostics)
		}
	}
}

func TestANullElementIsAFaultAndAnUnknownOneIsNot(t *testing.T) {
	list := types.ListValueMust(types.StringType, []attr.Value{types.StringValue("a"), types.StringNull(), types.StringUnknown(), types.StringValue("b")})
	var resp validator.ListResponse
	rule{Attr{OneOf: []string{"a"}}}.ValidateList(t.Context(), validator.ListRequest{ConfigValue: list}, &resp)
	if len(resp.Diagnostics) != 2 || !strings.Contains(resp.Diagnostics[0].Detail(), "null") {
		t.Error(resp.Diagnostics)
	}
}
