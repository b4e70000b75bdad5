package contract

// addSiteUser gives a new edge site its domain and the user that its credentials are issued to.
func (s *Server) addSiteUser(site map[string]any) {
	if text(site["domain"]) == "" {
		site["domain"] = "site"
	}
	site["api_prefix"] = "$JS." + text(site["domain"]) + ".API"
	user := s.doc.SynthObject(s.doc.Schema("User"))
	user["account_id"], user["signing_key_group_id"], user["name"] = site["account_id"], site["signing_key_group_id"], "edge-site"
	site["user_id"] = user["id"]
	s.put("/v1/users/"+text(user["id"]), &record{schema: "User", body: user, version: 1})
}
