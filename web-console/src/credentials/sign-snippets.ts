import type { CodeTab } from '../ui/Code';

const javascript = (account: string, unscoped: boolean) => `// npm install @nats-io/jwt
import { readFileSync, writeFileSync } from 'node:fs';
import { createUser, encodeUser, fmtCreds } from '@nats-io/jwt';

const account = '${account}';
const signer = readFileSync('signing.nk', 'utf8').trim();
const user = createUser();
const claims = ${
  unscoped
    ? `{
  pub: { allow: ['users.alice.>'] },
  sub: { allow: ['users.alice.>'] },
}`
    : `{ tags: ['id:alice'] }`
};
const jwt = await encodeUser('alice', user, account, claims, {
  signer,
  scopedUser: ${!unscoped},
  exp: Math.floor(Date.now() / 1000) + 3600,
});
writeFileSync('alice.creds', fmtCreds(jwt, user), { mode: 0o600 });
`;

const go = (
  account: string,
  unscoped: boolean,
) => `// go get github.com/nats-io/jwt/v2@v2.10.0 github.com/nats-io/nkeys@v1.0.0
package main

import (
	"bytes"
	"log"
	"os"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nkeys"
)

func main() {
	signer := must(nkeys.FromSeed(bytes.TrimSpace(must(os.ReadFile("signing.nk")))))
	user := must(nkeys.CreateUser(nkeys.AlgEd25519))
	claims := jwt.NewUserClaims(must(user.PublicKey()))
	claims.Name = "alice"
	claims.IssuerAccount = "${account}"
	claims.Expires = time.Now().Add(time.Hour).Unix()
	${unscoped ? 'claims.Pub.Allow.Add("users.alice.>")' : 'claims.SetScoped(true)'}
	${unscoped ? 'claims.Sub.Allow.Add("users.alice.>")' : 'claims.Tags = jwt.TagList{"id:alice"} // Tags.Add would put the id in lower case.'}
	creds := must(jwt.FormatUserConfig(must(claims.Encode(signer)), must(user.Seed())))
	if err := os.WriteFile("alice.creds", creds, 0o600); err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
`;

const NSC_UNSCOPED = `nsc -H keys add user alice --private-key signing.nk \\
  --allow-pubsub 'users.alice.>' --expiry 1h
nsc -H keys generate creds --name alice > alice.creds`;

const NSC_SCOPED = `id=alice
# nsc lowers a tag and splits it at commas, which would give one user the id of another.
if [ "$(printf %s "$id" | LC_ALL=C tr -d 'a-z0-9@._-' | wc -c)" -eq 0 ]; then
  nsc -H keys add user "$id" --private-key signing.nk --tag "id:$id" --expiry 1h
  nsc -H keys generate creds --name "$id" > "$id.creds"
else
  echo "nsc may change this id, so sign it with a JWT library" >&2; false
fi`;

const nsc = (unscoped: boolean) => `# Download account.jwt first. The operator is only a placeholder.
nsc -H keys add operator local
nsc -H keys import account --file account.jwt --force
${unscoped ? NSC_UNSCOPED : NSC_SCOPED}
`;

/** Code that signs a user of the account with this public key. */
export function signSnippets(account: string, unscoped: boolean): CodeTab[] {
  return [
    { name: 'JavaScript', language: 'javascript', text: javascript(account, unscoped) },
    { name: 'Go', language: 'go', text: go(account, unscoped) },
    { name: 'nsc', language: 'shell', text: nsc(unscoped) },
  ];
}
