package catalog

import (
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// EdgeSite is a NATS server of the tenant that links to an account as a leaf node.
var EdgeSite = &engine.Kind{
	Name: "edge_site",
	Doc: "A NATS server of your own that links to an account as a leaf node. It holds no secret: issue its credential with `penstock_credential` " +
		"for its `user`, and collect its streams with `sources` whose `external.api` is its `api_prefix`. Destroying it revokes its credentials.",
	Collection:   "/v1/accounts/{account}/edge-sites",
	Item:         "/v1/edge-sites/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "EdgeSiteCreate", PatchSchema: "EdgeSitePatch", ObjectSchema: "EdgeSite",
	DryRun:  true,
	Orphans: edgeSiteOrphans,
	Example: "such as acme/prod/orders/cologne",
	Attrs: append([]kind.Attr{
		id("`edge_…`"),
		displayName(),
		account(kind.Refused, "site"),
		{Name: "domain", Type: kind.String, Mode: kind.Follow, Unset: kind.Kept, Change: kind.Refused, Check: check.Slug,
			Remedy: "Sources find the site by its domain. Add another site, move the server to it, then remove this one.",
			Doc:    "JetStream domain of the site's server, at most 40 characters; default: made from the name"},
		{Name: "signing_key_group", Field: "signing_key_group_id", Type: kind.String, Mode: kind.Follow, Unset: kind.Kept, Change: kind.Refused, Check: check.ID("skg"),
			Remedy: "The site's credential would be void. Add another site in the other group, move the server to it, then remove this one.",
			Doc:    "Id of a group that allows only the connection type `LEAFNODE`; default: the account's group `edge-sites`"},
		{Name: "region", Type: kind.String, Mode: kind.Follow, Doc: "Region that the site dials; default: the account's home region"},
		{Name: "edge_streams", Type: kind.Objects, Mode: kind.Follow, Doc: "Streams on the site's server. The configuration keeps their subjects off the link, so that no message is stored twice", Attrs: []kind.Attr{
			{Name: "name", Type: kind.String, Mode: kind.Required, Check: check.StreamName, Doc: "Name of the stream at the site"},
			{Name: "subjects", Type: kind.List, Mode: kind.Required, Check: check.Subject, Doc: "Its subjects; each begins with a literal word"},
		}},
		destructive("site"),
		{Name: "user", Field: "user_id", Type: kind.String, Mode: kind.Computed, Doc: "Id of the user that the site logs in as"},
		{Name: "api_prefix", Type: kind.String, Mode: kind.Computed, Doc: "`external.api` of a source or mirror that copies from the site"},
		{Name: "configuration", Type: kind.String, Mode: kind.Computed, Volatile: true, Doc: "A nats-server configuration, to be saved as `<domain>.conf` beside `<domain>.creds`"},
		{Name: "commands", Type: kind.List, Mode: kind.Computed, Volatile: true, Doc: "For each edge stream, the command that creates it at the site"},
		timeouts(),
	}, stamps()...),
}
