#!/bin/sh
# Makes the secrets of a new installation, once for all machines: new-secrets.sh FOLDER
set -eu
if [ $# -ne 1 ] || [ "${1#-}" != "$1" ]; then
  echo "usage: new-secrets.sh FOLDER" >&2
  exit 2
fi
if [ -e "$1" ]; then
  echo "new-secrets.sh: $1 exists. New secrets would lock an installation out of its keys; name a new folder." >&2
  exit 1
fi
share=$(cd -- "$(dirname -- "$0")/.." && pwd)
if [ ! -e "$share/sql/billing-roles.sql" ]; then
  echo "new-secrets.sh: $share/sql/billing-roles.sql is missing. Run this script from the unpacked release archive." >&2
  exit 1
fi
# shellcheck source=deploy/sql/databases.sh
. "$share/sql/databases.sh"
umask 077
mkdir -p -- "$1/secrets"
cd -- "$1"

key() { head -c 32 /dev/urandom | base64; }
password() { head -c 24 /dev/urandom | od -An -v -tx1 | tr -d ' \n'; }

control_to_accounts=$(key) billing_to_accounts=$(key) control_to_billing=$(key) operator=$(key)
connectors_to_control=$(key) connectors_to_accounts=$(key)
accounts_db=$(password) control_owner=$(password) control_app=$(password) billing_owner=$(password) billing_app=$(password)
keycloak_db=$(password) backup_db=$(password) console_client=$(password) admin_client=$(password)

key >secrets/kek
printf 'authorization { user: route, password: "%s" }\n' "$(password)" >secrets/route.conf

cat >secrets/account-service.env <<TEXT
QUARKUS_DATASOURCE_PASSWORD=$accounts_db
PENSTOCK_STATEMENT_SECRET=$control_to_accounts
PENSTOCK_STATEMENT_BILLING_SECRET=$billing_to_accounts
PENSTOCK_STATEMENT_CONNECTORS_SECRET=$connectors_to_accounts
PENSTOCK_STATEMENT_OPERATOR_SECRET=$operator
TEXT

cat >secrets/control-plane.env <<TEXT
QUARKUS_DATASOURCE_PASSWORD=$control_app
QUARKUS_FLYWAY_PASSWORD=$control_owner
QUARKUS_OIDC_CREDENTIALS_SECRET=$console_client
QUARKUS_KEYCLOAK_ADMIN_CLIENT_CLIENT_SECRET=$admin_client
PENSTOCK_SESSION_SECRET=$(key)
PENSTOCK_STATEMENT_SECRET=$control_to_accounts
PENSTOCK_STATEMENT_CONNECTORS_SECRET=$connectors_to_control
PENSTOCK_BILLING_SECRET=$control_to_billing
TEXT

cat >secrets/billing.env <<TEXT
QUARKUS_DATASOURCE_PASSWORD=$billing_app
QUARKUS_FLYWAY_PASSWORD=$billing_owner
PENSTOCK_STATEMENT_SECRET=$control_to_billing
PENSTOCK_ACCOUNT_SERVICE_SECRET=$billing_to_accounts
TEXT

cat >secrets/connectors.env <<TEXT
PENSTOCK_CONNECTORS_HEARTBEAT_SECRET=$connectors_to_control
PENSTOCK_CONNECTORS_GRANT_SECRET=$connectors_to_accounts
TEXT

cat >secrets/admin.env <<TEXT
PENSTOCK_ADMIN_OPERATOR_SECRET=$operator
PENSTOCK_ADMIN_DATABASE_PASSWORD=$backup_db
PENSTOCK_ADMIN_BACKUP_KEY=$(key)
TEXT

cat >keycloak.env <<TEXT
KC_DB_PASSWORD=$keycloak_db
PENSTOCK_CONSOLE_CLIENT_SECRET=$console_client
PENSTOCK_CONTROL_PLANE_CLIENT_SECRET=$admin_client
TEXT

{
  psql_set ON_ERROR_STOP on
  owned_database account_service account_service "$accounts_db"
  owned_database keycloak keycloak "$keycloak_db"
  service_database control_plane control_plane "$share/sql/control-plane-roles.sql" "$control_owner" "$control_app"
  service_database billing billing "$share/sql/billing-roles.sql" "$billing_owner" "$billing_app"
  backup_role penstock_backup "$backup_db"
} >databases.sql

echo "Made $PWD. Keep a copy away from the machines: a backup cannot be restored without it."
