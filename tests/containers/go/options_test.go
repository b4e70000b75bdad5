// The suite adds the test of docs/guide/testing.md to a copy of this package.
package jobs

import (
	"os"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	tcnats "github.com/testcontainers/testcontainers-go/modules/nats"
)

func TestOptionsOfTheModuleReachTheServer(t *testing.T) {
	broker, err := tcnats.Run(t.Context(), os.Getenv("PENSTOCK_IMAGE"),
		tcnats.WithUsername("tester"), tcnats.WithPassword("secret"),
		tcnats.WithConfigFile(strings.NewReader("server_name: configured")))
	testcontainers.CleanupContainer(t, broker)
	require.NoError(t, err)
	url := broker.MustConnectionString(t.Context())

	nc, err := nats.Connect(url, nats.UserInfo(broker.User, broker.Password))
	require.NoError(t, err)
	defer nc.Close()
	require.Equal(t, "configured", nc.ConnectedServerName())

	_, err = nats.Connect(url)
	require.ErrorIs(t, err, nats.ErrAuthorization)
}
