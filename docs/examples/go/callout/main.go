// Callout admits clients that present an OIDC access token, and gives each user subjects of their own.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"regexp"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
)

// A user's id becomes one token of a subject. A dot or a wildcard in it would reach other users' subjects.
var safeID = regexp.MustCompile(`^[\w|:@-]+$`)

type service struct {
	verifier       *oidc.IDTokenVerifier
	xkey           nkeys.KeyPair
	calloutAccount string
	calloutKey     nkeys.KeyPair
	targetAccount  string
	targetKey      nkeys.KeyPair
}

func main() {
	client := oidc.ClientContext(context.Background(), &http.Client{Timeout: 10 * time.Second})
	provider, err := oidc.NewProvider(client, setting("OIDC_ISSUER"))
	if err != nil {
		log.Fatal(err)
	}
	s := service{
		verifier:       provider.Verifier(&oidc.Config{ClientID: setting("OIDC_AUDIENCE")}),
		xkey:           readKey("xkey.nk"),
		calloutAccount: setting("CALLOUT_ACCOUNT"),
		calloutKey:     readKey("callout.nk"),
		targetAccount:  setting("TARGET_ACCOUNT"),
		targetKey:      readKey("target.nk"),
	}
	connection, err := nats.Connect(setting("NATS_URL"), nats.UserCredentials("callout.creds"), nats.MaxReconnects(-1),
		nats.ClosedHandler(func(closed *nats.Conn) { log.Fatal(closed.LastError()) }))
	if err != nil {
		log.Fatal(err)
	}
	_, err = connection.QueueSubscribe("$SYS.REQ.USER.AUTH", "callout", func(message *nats.Msg) {
		// A token with an unknown key makes the verifier call the provider, which must not delay other logins.
		go func() {
			if err := s.answer(message); err != nil {
				log.Printf("could not answer: %v", err)
			}
		}()
	})
	if err := errors.Join(err, connection.Flush(), connection.LastError()); err != nil {
		log.Fatal(err)
	}
	fmt.Println("ready")
	select {}
}

// answer decrypts a request, and replies with an encrypted user JWT or the cause of the refusal.
func (s service) answer(message *nats.Msg) error {
	serverKey := message.Header.Get("Nats-Server-Xkey")
	opened, err := s.xkey.Open(message.Data, serverKey)
	if err != nil {
		return fmt.Errorf("the request is not encrypted for xkey.nk: %w", err)
	}
	request, err := jwt.DecodeAuthorizationRequestClaims(string(opened))
	if err != nil {
		return err
	}
	response := jwt.NewAuthorizationResponseClaims(request.UserNkey)
	response.Audience = request.Server.ID
	response.IssuerAccount = s.calloutAccount
	if response.Jwt, err = s.admit(request); err != nil {
		log.Printf("refused %s: %v", request.ClientInformation.Host, err)
		response.Error = err.Error()
	}
	signed, err := response.Encode(s.calloutKey)
	if err != nil {
		return err
	}
	sealed, err := s.xkey.Seal([]byte(signed), serverKey)
	if err != nil {
		return err
	}
	return message.Respond(sealed)
}

// admit checks the token's signature, issuer, audience and expiry, and returns a user JWT that expires with it.
func (s service) admit(request *jwt.AuthorizationRequestClaims) (string, error) {
	token, err := s.verifier.Verify(context.Background(), request.ConnectOptions.Token)
	if err != nil {
		return "", err
	}
	if !safeID.MatchString(token.Subject) {
		return "", fmt.Errorf("the user id %q cannot be part of a subject", token.Subject)
	}
	user := jwt.NewUserClaims(request.UserNkey)
	user.Name = token.Subject
	user.IssuerAccount = s.targetAccount
	user.Expires = token.Expiry.Unix()
	user.Pub.Allow.Add("users." + token.Subject + ".>")
	user.Sub.Allow.Add("users."+token.Subject+".>", "_INBOX_"+token.Subject+".>")
	// Penstock reads this entry as a bound on the user's connections. Other servers ignore it.
	user.Pub.Deny.Add("$SYS.$CONNECTIONS.10")
	return user.Encode(s.targetKey)
}

func setting(name string) string {
	value := os.Getenv(name)
	if value == "" {
		log.Fatalf("set %s", name)
	}
	return value
}

func readKey(file string) nkeys.KeyPair {
	seed, err := os.ReadFile(file)
	if err != nil {
		log.Fatal(err)
	}
	key, err := nkeys.FromSeed(seed)
	if err != nil {
		log.Fatalf("%s: %v", file, err)
	}
	return key
}
