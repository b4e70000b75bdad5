package contract

import "net/http"

// putCallout replaces a callout's settings and keeps its sentinel.
func (s *Server) putCallout(x *exchange) (int, map[string]any) {
	found, ok := s.objects[x.path]
	if !ok {
		fixed := map[string]any{"account_id": x.params["account"], "sentinel_jwt": NewID("jwt"), "sentinel_creds": NewID("creds"), "etag": `"v0"`}
		found = &record{schema: "AuthCallout", body: merge(s.doc.SynthObject(s.doc.Schema("AuthCallout")), fixed)}
		s.put(x.path, found)
	} else if status, problem := s.precondition(x, found); problem != nil {
		return status, problem
	}
	found.body["xkey"], found.body["target_account_ids"] = nil, []any{}
	found.body = merge(found.body, x.body)
	s.bump(found)
	return http.StatusOK, found.body
}
