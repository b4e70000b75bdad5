package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// mostSearchedAccounts bounds the calls that look for an account's importers.
const mostSearchedAccounts = 200

// storageOrphans stop working when a stream or bucket is deleted.
var storageOrphans = []engine.Orphan{
	{Title: "Mirrors, which never follow a new origin; replace or promote them", Find: inAccount("streams", func(state kind.Values, stream api.Object) bool {
		return isLocalOrigin(stream["mirror"], state)
	})},
	{Title: "Streams that source it, until a new one of its name has newer messages", Find: inAccount("streams", func(state kind.Values, stream api.Object) bool {
		sources, _ := stream["sources"].([]any)
		return slices.ContainsFunc(sources, func(source any) bool { return isLocalOrigin(source, state) })
	})},
	{Title: "Mirrors and sources in the accounts that it is shared with", Find: copiesOfSharedStream},
	{Title: "Connectors, which may need a reset on a new stream", Find: inAccount("connectors", func(state kind.Values, connector api.Object) bool {
		return connector["stream"] == streamName(state)
	})},
	{Title: "Consumers whose dead letters wait until a stream takes them", Find: deadLetterSenders},
	{Title: "Connectors whose dead letters it stores", Find: inAccount("connectors", func(state kind.Values, connector api.Object) bool {
		subjects, _ := state["subjects"].([]any)
		letters := api.Text(connector, "dead_letter_subject")
		return letters != "" && slices.ContainsFunc(subjects, func(subject any) bool { return check.SubjectMatches(fmt.Sprint(subject), letters) })
	})},
}

var accountOrphans = []engine.Orphan{
	{Title: "Imports of other accounts", Find: func(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
		if exports, err := env.List(ctx, "/v1/accounts/{id}/exports", state, nil); len(exports) == 0 {
			return nil, err
		}
		return importers(ctx, env, textOf(state, "id"), func(api.Object) bool { return true })
	}},
	{Title: "Mirrors and sources of its shared streams", Find: func(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
		return copiesOfShares(ctx, env, textOf(state, "id"), func(api.Object) bool { return true })
	}},
}

var exportOrphans = []engine.Orphan{{Title: "Imports", Find: func(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
	return importers(ctx, env, textOf(state, "account"), func(taken api.Object) bool {
		return taken["type"] == state["type"] && check.SubjectsOverlap(api.Text(taken, "subject"), textOf(state, "subject"))
	})
}}}

var streamShareOrphans = []engine.Orphan{{Title: "Mirrors and sources, until the stream is shared again", Find: func(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
	return copiesOfShares(ctx, env, textOf(state, "account"), func(share api.Object) bool { return share["id"] == state["id"] })
}}}

var edgeSiteOrphans = []engine.Orphan{{Title: "Streams that copy from it", Find: inAccount("streams", func(state kind.Values, stream api.Object) bool {
	return copiesThrough(stream, state["api_prefix"])
})}}

// streamName is the name of a stream, or of the stream that carries a bucket.
func streamName(state kind.Values) string {
	return cmp.Or(textOf(state, "stream_name"), textOf(state, "name"))
}

func isLocalOrigin(origin any, state kind.Values) bool {
	fields, _ := origin.(api.Object)
	return fields["name"] == streamName(state) && fields["external"] == nil
}

// copiesThrough tells whether a stream mirrors or sources from an API prefix.
func copiesThrough(stream api.Object, prefix any) bool {
	return prefix != nil && (at(stream, "mirror", "external", "api") == prefix ||
		slices.ContainsFunc(objectsOf(stream["sources"]), func(source api.Object) bool { return at(source, "external", "api") == prefix }))
}

// inAccount finds the objects of one of the account's lists that depend on the resource.
func inAccount(list string, depends func(kind.Values, api.Object) bool) func(context.Context, *engine.Env, kind.Values) ([]string, error) {
	return func(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
		objects, err := env.List(ctx, "/v1/accounts/{account}/"+list, state, nil)
		var names []string
		for _, object := range objects {
			if depends(state, object) {
				names = append(names, strconv.Quote(api.Text(object, "name")))
			}
		}
		return names, err
	}
}

func deadLetterSenders(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
	consumers, err := env.List(ctx, "/v1/accounts/{account}/dead-letter-consumers", state, url.Values{"page[size]": {"100"}})
	var names []string
	for _, consumer := range consumers {
		if consumer["dead_letter_stream"] == streamName(state) && consumer["stream"] != streamName(state) {
			names = append(names, fmt.Sprintf("%q of %q", consumer["consumer"], consumer["stream"]))
		}
	}
	return names, err
}

func copiesOfSharedStream(ctx context.Context, env *engine.Env, state kind.Values) ([]string, error) {
	return copiesOfShares(ctx, env, textOf(state, "account"), func(share api.Object) bool { return share["stream"] == streamName(state) })
}

// copiesOfShares names the streams that copy through an account's stream shares. Where it cannot see them, it names their account.
func copiesOfShares(ctx context.Context, env *engine.Env, account string, wanted func(api.Object) bool) ([]string, error) {
	shares, err := env.List(ctx, "/v1/accounts/{account}/stream-shares", kind.Values{"account": account}, nil)
	var names []string
	for _, share := range shares {
		if !inForce(nil, share) || !wanted(share) {
			continue
		}
		streams, hidden := env.List(ctx, "/v1/accounts/{target_account_id}/streams", share, nil)
		if hidden != nil {
			names = append(names, "any in "+cmp.Or(api.Text(share, "target_account_id"), api.Text(share, "target_public_key")))
		}
		for _, stream := range streams {
			if copiesThrough(stream, at(share, "external", "api")) {
				names = append(names, fmt.Sprintf("%q in %v", stream["name"], share["target_account_id"]))
			}
		}
	}
	return names, err
}

// importers names the imports from an account within its organisation. An open export has no shares by which to find them.
func importers(ctx context.Context, env *engine.Env, exporter string, wanted func(api.Object) bool) ([]string, error) {
	accounts, err := accountsBeside(ctx, env, exporter)
	var names []string
	for _, account := range accounts {
		imports, errImports := env.List(ctx, "/v1/accounts/{id}/imports", account, nil)
		if !api.IsGone(errImports) {
			err = cmp.Or(err, errImports)
		}
		for _, taken := range imports {
			if taken["remote_account_id"] == exporter && wanted(taken) {
				names = append(names, fmt.Sprintf("%q in %q", taken["name"], account["name"]))
			}
		}
	}
	return names, err
}

// accountsBeside lists the accounts of an account's organisation.
func accountsBeside(ctx context.Context, env *engine.Env, id string) ([]api.Object, error) {
	own, err := read(ctx, env, "/v1/accounts/{id}", kind.Values{"id": id})
	if err != nil {
		return nil, err
	}
	projects, err := env.List(ctx, "/v1/orgs/{organization_id}/projects", own, nil)
	var all []api.Object
	for _, project := range projects {
		accounts, errAccounts := env.List(ctx, "/v1/projects/{id}/accounts", project, nil)
		if !api.IsGone(errAccounts) {
			err = cmp.Or(err, errAccounts)
		}
		if all = append(all, accounts...); len(all) > mostSearchedAccounts {
			return all[:mostSearchedAccounts], errors.New("the organisation has too many accounts to search")
		}
	}
	return all, err
}
