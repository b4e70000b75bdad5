package contract

import (
	"net/http"
	"strings"
)

// channelSecret adds a new secret to the answers that create a webhook or rotate its secret.
func (s *Server) channelSecret(x *exchange) (int, map[string]any, bool) {
	if x.op.method != http.MethodPost || x.op.answers["200"]+x.op.answers["201"] != "NotificationChannel" {
		return 0, nil, false
	}
	var status int
	var body map[string]any
	if item, rotates := strings.CutSuffix(x.path, "/actions/rotate"); !rotates {
		status, body = s.post(x)
	} else if found, ok := s.objects[item]; ok {
		s.bump(found)
		status, body = http.StatusOK, found.body
	} else {
		return 0, nil, false
	}
	if body["type"] == "webhook" {
		body = merge(body, map[string]any{"secret": "whsec_" + NewID("key")})
	}
	return status, body, true
}
