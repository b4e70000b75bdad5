package api

import (
	"context"
	"net/http"
	"strings"
	"testing"
)

func TestListThatLacksARegionIsAnError(t *testing.T) {
	c, _ := client(t, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte(`{"data":[{"name":"A"}],"page":{"next":null},"missing_regions":["west"]}`))
	}, 0)
	found, err := c.Find(context.Background(), "/v1/accounts/a/streams", "name", "B")
	if found != nil || err == nil || !strings.Contains(err.Error(), "west") {
		t.Errorf("%v, %v", found, err)
	}
}
