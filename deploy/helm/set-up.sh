#!/usr/bin/env bash
# Makes what the chart needs and does not hold. It only adds, so it can be repeated.
set -euo pipefail
umask 077
ROOT=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd)
# shellcheck source=deploy/sql/databases.sh
. "$ROOT/deploy/sql/databases.sh"

KEYS="cluster-password session operator backup-key control-plane-to-account-service control-plane-to-billing
  billing-to-account-service connectors-to-control-plane connectors-to-account-service console-client control-plane-client"
CERTIFICATE_DAYS=825
MIN_AUTHORITY_DAYS=365
# The version of pg_dump in the admin image, as in deploy/packaging/tree.sh.
DUMP_VERSION=$(sed -n 's|.*<postgres-amd64.version>\([0-9]*\).*|\1|p' "$ROOT/pom.xml")

usage() {
  cat <<'TEXT'
Usage: set-up.sh -n NAMESPACE -f VALUES [-f VALUES ...] [OPTIONS]

Makes the namespace, Secrets, certificates, databases and roles that are missing. It replaces nothing.

  --ca FILE        the authorities of PostgreSQL and of your other private certificates, as PEM
  --folder FOLDER  your copy of the secrets, with a file for each key. Default: secrets
  --release NAME   Helm's release. Default: penstock

  PGUSER, PGPASSWORD        PostgreSQL's administrator. Default user: postgres
  PGHOSTADDR, PGPORT        a tunnel to the database, if this machine needs one
  KEYCLOAK_ADMIN_PASSWORD   of realm.adminUser
  SMTP_PASSWORD             of mail.user
  KC_DB_PASSWORD            also makes Keycloak's database and role, with this password
TEXT
}

die() {
  echo "set-up.sh: $*" >&2
  exit 1
}

kube() { kubectl --namespace "$namespace" "$@"; }
sql() { psql --no-psqlrc --no-password --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 "$@"; }
# Prints the lines of templates/set-up.yaml that begin with $1, without that word.
setting() { sed -n "s/^  $1 //p" "$work/settings"; }
listed() { grep -qxF -- "$2" "$work/$1"; }
has_secret() { listed secrets "secret/$1"; }
key() { cat "$work/keys/$1"; }
read_secret() { kube get secret "$1" -o "go-template={{index .data \"$2\" | base64decode}}"; }
# Prints each certificate of a PEM file on one line.
certificates_in() { tr -d ' \r\n' <"$1" | grep -o 'BEGINCERTIFICATE-*[^-]*'; }
quiet_openssl() { openssl "$@" 2>"$work/openssl" || die "openssl $1 failed: $(cat "$work/openssl")"; }

read_arguments() {
  namespace='' authorities='' folder=secrets release=penstock values=()
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) usage; exit 0 ;;
      --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
      -n | --namespace) namespace=${2-} ;;
      -f | --values) values+=(--values "${2-}") ;;
      --ca) authorities=${2-} ;;
      --folder) folder=${2-} ;;
      --release) release=${2-} ;;
      *) die "there is no option \"$1\"; see --help." ;;
    esac
    [ -n "${2-}" ] || die "$1 needs a value."
    shift 2
  done
  if [ -z "$namespace" ] || [ ${#values[@]} -eq 0 ]; then die "give -n NAMESPACE and -f VALUES; see --help."; fi
  for tool in helm kubectl psql openssl; do command -v "$tool" >/dev/null || die "$tool is not installed."; done
  [ -z "$authorities" ] || grep -qs 'BEGIN CERTIFICATE' "$authorities" || die "$authorities is missing or holds no PEM certificate."
}

read_values() {
  helm template "$release" "$ROOT/deploy/helm/penstock" --namespace "$namespace" "${values[@]}" --kube-version 1.34.0 \
    --api-versions penstock.io/set-up --show-only templates/set-up.yaml >"$work/settings" 2>"$work/helm" ||
    die "$(grep -v 'found symbolic link' "$work/helm")"
  secret=$(setting secret)
  read -r ca_secret ca_key < <(setting ca)
}

read_cluster() {
  local name value
  mkdir "$work/stored"
  kube get secrets -o name >"$work/secrets"
  if has_secret "$secret"; then
    # shellcheck disable=SC2016 # a Go template
    kube get secret "$secret" -o 'go-template={{range $name, $value := .data}}{{println $name $value}}{{end}}' >"$work/data"
    while read -r name value; do printf %s "$value" | openssl base64 -d -A >"$work/stored/$name"; done <"$work/data"
  fi
  if has_secret "$ca_secret"; then
    read_secret "$ca_secret" "$ca_key" >"$work/bundle"
    if [ -n "$authorities" ] && grep -qvxFf <(certificates_in "$work/bundle") <(certificates_in "$authorities"); then
      echo "WARNING: the Secret $ca_secret is kept, and lacks an authority of $authorities. Add it to the Secret's key $ca_key." >&2
    fi
  elif [ -n "$authorities" ]; then
    # Appending to a file without a final newline puts an END and a BEGIN on one line.
    { awk '{ sub(/-----END CERTIFICATE-----/, "&\n") } 1' "$authorities" | sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p'; echo; } >"$work/bundle"
  else
    : >"$work/bundle"
  fi
}

# Nothing renews the Secret of the authorities, so it must outlive the certificates that they sign.
check_authorities() {
  local line certificate='' facts source=$authorities
  ! has_secret "$ca_secret" || source="the Secret $ca_secret"
  while IFS= read -r line || [ -n "$line" ]; do
    certificate+=$line$'\n'
    [[ $line == *'END CERTIFICATE'* ]] || continue
    facts=$(openssl x509 -noout -subject -enddate <<<"$certificate" 2>/dev/null) || break
    openssl x509 -noout -checkend $((MIN_AUTHORITY_DAYS * 86400)) <<<"$certificate" >/dev/null ||
      echo "WARNING: an authority ends within $MIN_AUTHORITY_DAYS days (${facts//$'\n'/, }), and nothing adds its successor to the Secret" \
        "$ca_secret. For cert-manager, use deploy/helm/examples/authority.yaml." >&2
    certificate=''
  done <"$work/bundle"
  [[ $certificate != *'BEGIN CERTIFICATE'* ]] || die "$source holds a damaged or incomplete certificate."
}

read_server() {
  local port version
  read -r PGHOST port PGSSLMODE < <(setting server)
  export PGHOST PGSSLMODE PGPORT=${PGPORT:-$port} PGUSER=${PGUSER:-postgres} PGDATABASE=${PGDATABASE:-postgres} PGCONNECT_TIMEOUT=20
  if [[ $PGSSLMODE == verify-* ]]; then
    [ -s "$work/bundle" ] || die "give --ca with the authority of PostgreSQL's certificate."
    export PGSSLROOTCERT=$work/bundle
  fi
  sql -c 'select rolname from pg_roles' >"$work/roles" || die "cannot log in to PostgreSQL at $PGHOST:$PGPORT as $PGUSER; see --help."
  sql -c 'select datname from pg_database' >"$work/databases"
  [ -n "$(setting backup)" ] || return 0
  version=$(sql -c 'show server_version_num')
  [ $((version / 10000)) -le "$DUMP_VERSION" ] ||
    echo "WARNING: every backup will fail, because the admin image has pg_dump $DUMP_VERSION, which refuses PostgreSQL $((version / 10000))." >&2
  [ "$version" -ge 170000 ] ||
    echo "WARNING: this PostgreSQL is older than 17. Backups will restore only into a server of 17 or later." >&2
  if [ "$(setting backup)" = with-keycloak ] && [ -z "${KC_DB_PASSWORD-}" ] && ! listed databases "$(setting database.keycloak)"; then
    die "the backup expects Keycloak's database on $PGHOST. Set KC_DB_PASSWORD to make it, or backup.keycloak=false if it is elsewhere."
  fi
}

# Gathers the keys of the Secret and of the folder in $work/keys.
merge_keys() {
  local file name
  cp -R "$work/stored" "$work/keys"
  for file in "$folder"/*; do
    [ -f "$file" ] || continue
    name=${file##*/}
    [[ $name =~ ^[a-z0-9-]+$ ]] || die "$file is not named like a key. Move it out of the folder."
    [ -n "$(cat "$file")" ] || die "$file is empty."
    if [ ! -e "$work/keys/$name" ]; then
      ! grep -q $'\r' "$file" || die "$file has a Windows line ending, which would become part of the key. Remove it."
      printf %s "$(cat "$file")" >"$work/keys/$name"
    elif [ "$(cat "$file")" != "$(key "$name")" ]; then
      die "$file differs from that key of the Secret $secret. If the Secret is right, move the file away; old backups may need it."
    fi
  done
}

# A new key would not open what the databases hold.
refuse_lost_keys() {
  local name database tables
  database=$(setting database.accountService)
  listed databases "$database" || return 0
  tables=$(sql -d "$database" -c 'select count(*) from pg_stat_user_tables')
  for name in session $(setting key | grep -x wrapping-key); do
    [ "$tables" = 0 ] || [ -e "$work/keys/$name" ] ||
      die "the database $database is in use, but its key $name is missing. Put your copy into $folder/$name."
  done
}

add_key() {
  [ ! -e "$work/keys/$1" ] || return 0
  case $1 in
    # Keycloak would read a + in a client's secret as a space.
    *-client | *-database*) openssl rand -hex 24 ;;
    *) openssl rand -base64 32 ;;
  esac | tr -d '\n' >"$work/keys/$1"
}

add_keys() {
  local role name variable
  while read -r role name _; do
    if listed roles "$role" && [ ! -e "$work/keys/$name" ]; then
      die "the role $role exists, but its password is missing. Put it into $folder/$name."
    fi
    add_key "$name"
  done < <(setting role)
  for name in $KEYS $(setting key); do add_key "$name"; done
  while read -r name variable; do
    if [ -n "$variable" ] && [ -n "${!variable-}" ]; then
      [ -e "$work/keys/$name" ] || printf %s "${!variable}" >"$work/keys/$name"
      [ "$(key "$name")" = "${!variable}" ] || echo "WARNING: $variable differs from the existing key $name, which is kept." >&2
    fi
    [ -e "$work/keys/$name" ] || die "the values need the key $name. Put it into $folder/$name${variable:+, or set $variable}."
  done < <(setting given)
}

make_namespace() {
  local found
  found=$(kubectl get namespace "$namespace" --ignore-not-found -o name)
  [ -n "$found" ] || kubectl create -f - <<YAML
apiVersion: v1
kind: Namespace
metadata: {name: "$namespace", labels: {pod-security.kubernetes.io/enforce: restricted}}
YAML
}

store_keys() {
  local file name
  has_secret "$secret" || kube create secret generic "$secret" --from-file="$work/keys"
  mkdir -p "$folder"
  for file in "$work/keys"/*; do
    name=${file##*/}
    if has_secret "$secret" && [ ! -e "$work/stored/$name" ]; then
      printf '{"data":{"%s":"%s"}}' "$name" "$(openssl base64 -A <"$file")" >"$work/patch"
      kube patch secret "$secret" --type merge --patch-file "$work/patch" >/dev/null
      echo "secret/$secret: added $name"
    fi
    # Temporary keys get no copy, which would bring them back after their removal.
    case $name in *-alternate | *-previous | restore-database | *[!a-z0-9-]*) continue ;; esac
    [ -e "$folder/$name" ] || [ ! -s "$file" ] || cp "$file" "$folder/$name"
  done
}

# $1: the files' path without the ending; $2: the common name.
new_request() {
  quiet_openssl req -new -newkey rsa:3072 -nodes -subj "/CN=$2" -keyout "$1.key" -out "$1.csr"
}

make_authority() {
  [ ! -e "$folder/tls/ca.key" ] && [ ! -e "$folder/tls/ca.crt" ] || return 0
  new_request "$work/ca" "Penstock $namespace"
  printf '%s\n' basicConstraints=critical,CA:true keyUsage=critical,keyCertSign subjectKeyIdentifier=hash >"$work/extensions"
  quiet_openssl x509 -req -sha256 -days 3650 -in "$work/ca.csr" -signkey "$work/ca.key" -extfile "$work/extensions" -out "$work/ca.crt"
  mkdir -p "$folder/tls"
  cp "$work"/ca.{key,crt} "$folder/tls"
}

# $1: the component; $2: its DNS names, separated by commas.
issue() {
  local usage=serverAuth
  [ "$1" != broker ] || usage+=,clientAuth
  make_authority
  new_request "$work/$1" "$1"
  printf '%s\n' "subjectAltName=DNS:${2//,/,DNS:}" "extendedKeyUsage=$usage" authorityKeyIdentifier=keyid >"$work/extensions"
  quiet_openssl x509 -req -sha256 -days "$CERTIFICATE_DAYS" -set_serial "0x$(openssl rand -hex 16)" -in "$work/$1.csr" \
    -CA "$folder/tls/ca.crt" -CAkey "$folder/tls/ca.key" -extfile "$work/extensions" -out "$work/$1.crt"
  if ! openssl verify -CAfile "$work/bundle" "$work/$1.crt" >/dev/null 2>&1; then
    ! has_secret "$ca_secret" || die "the Secret $ca_secret does not trust $folder/tls/ca.crt. Add it there, or supply $folder/tls/$1.crt and .key."
    cat "$folder/tls/ca.crt" >>"$work/bundle"
  fi
  case $1 in public | control-plane) echo "WARNING: clients of $2 must trust $folder/tls/ca.crt until you replace that certificate." >&2 ;; esac
}

# $1: a certificate's Secret; $2: the DNS names that the values need, separated by commas.
check_names() {
  local host hosts
  read_secret "$1" tls.crt >"$work/served.crt"
  IFS=, read -ra hosts <<<"$2"
  for host in "${hosts[@]}"; do
    if [[ $host != '*'* && $(openssl x509 -noout -in "$work/served.crt" -checkhost "$host" 2>&1) == *'NOT match'* ]]; then
      echo "WARNING: the certificate in the Secret $1 is not for $host. Replace it." >&2
    fi
  done
}

make_certificates() {
  local component name hosts
  while read -r component name hosts; do
    if has_secret "$name"; then continue; fi
    if [ -e "$folder/tls/$component.crt" ]; then cp "$folder/tls/$component".{crt,key} "$work"; else issue "$component" "$hosts"; fi
  done < <(setting certificate)
  [ -s "$work/bundle" ] || die "give --ca with the authority of the internal certificates."
  has_secret "$ca_secret" || kube create secret generic "$ca_secret" --from-file="$ca_key=$work/bundle"
  while read -r component name hosts; do
    has_secret "$name" || kube create secret tls "$name" --cert "$work/$component.crt" --key "$work/$component.key"
    check_names "$name" "$hosts"
  done < <(setting certificate)
}

make_databases() {
  local role name database service
  {
    [ -z "${KC_DB_PASSWORD-}" ] || owned_database "$(setting database.keycloak)" keycloak "$KC_DB_PASSWORD"
    while read -r role name database; do
      service=${name%-database*}
      case $name in
        account-service-database) owned_database "$database" "$role" "$(key "$name")" ;;
        *-owner) service_database "$database" "${role%_owner}" "$ROOT/$service/src/main/sql/roles.sql" "$(key "$name")" "$(key "$service-database")" ;;
        backup-database) backup_role "$role" "$(key "$name")" ;;
      esac
    done < <(setting role)
  } >"$work/databases.sql"
  sql --set VERBOSITY=terse <"$work/databases.sql" || die "PostgreSQL refused a statement of $PGUSER. Correct that, and run this again."
  while read -r role name database; do
    PGPASSWORD=$(key "$name") sql -U "$role" -d "$database" -c '' || die "the role $role cannot log in to $database with the key $name."
  done < <(setting role)
}

read_arguments "$@"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
read_values
read_cluster
check_authorities
read_server
merge_keys
refuse_lost_keys
add_keys
make_namespace
# The passwords are stored before any role has them, so that an interrupted run loses none.
store_keys
make_certificates
make_databases
echo "Ready for helm install. Keep $folder safe and outside the cluster: no backup can be restored without it."
