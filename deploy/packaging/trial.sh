# shellcheck shell=bash
# Sourced by package.sh: what the trial image has beyond the release archive. A training run shortens the trial's first start.

TRAINED_SERVICES="keycloak account-service billing control-plane"

# Prints a value of a JSON file of the training stack. $1: the file; $2: a sed address; $3: the first such key from there on.
training_value() { sed -n "$2,\$s/^ *\"$3\" : \"\{0,1\}\([^\",]*\).*/\1/p" "$PENSTOCK_HOME/$1" | sed -n 1p; }

# Prints Keycloak's tables and its list of applied migrations. No other row may ship, since they hold keys and passwords.
dump_keycloak_schema() {
  local dump=("$TREE/lib/postgresql-client/bin/pg_dump" --host 127.0.0.1 --port "$(training_value state.json 1 postgres)"
    --username keycloak --no-owner keycloak)
  PGPASSWORD=$(training_value secrets.json 1 keycloakDatabase)
  export PGPASSWORD
  # Only psql knows the lines that begin with a backslash.
  { "${dump[@]}" --schema-only && "${dump[@]}" --data-only --rows-per-insert 1000 --table databasechangelog; } | sed '/^\\/d'
}

# Starts a stack once, and writes the classes that its services loaded and Keycloak's schema into the folder $1.
train_trial() (
  local name
  # A service's classes fit only a JVM with the same object headers. Programs.startUpOptions has that flag too.
  local record="-XX:+RecordDynamicDumpInfo -XX:+UseCompactObjectHeaders"
  export PENSTOCK_HOME=$STAGE/trial-home PENSTOCK_SERVICE_JAVA_OPTS=$record JAVA_OPTS_APPEND=$record
  "$TREE/bin/penstock" down
  rm -rf "$PENSTOCK_HOME"
  trap '"$TREE/bin/penstock" down' EXIT
  "$TREE/bin/penstock" up --nodes 1 --ports random --demo || exit
  (dump_keycloak_schema) >"$1/keycloak.sql" || exit
  for name in $TRAINED_SERVICES; do
    "$TREE/lib/runtime/bin/jcmd" "$(training_jvm "$name")" VM.cds dynamic_dump "$1/$name.jsa"
    [ -s "$1/$name.jsa" ] || die "$name wrote no class archive."
  done
)

# Prints the pid of a service's JVM. Keycloak's is the child of its start script.
training_jvm() {
  local pid
  pid=$(training_value state.json "/\"$1\" : {/" pid)
  [ "$1" != keycloak ] || pid=$(grep -ls "^PPid:.$pid\$" /proc/[0-9]*/status | cut -d/ -f3)
  printf '%s\n' "$pid"
}

make_trial() {
  mkdir -p "$1"
  step "Training the trial's start (two minutes, longer on a busy machine)" train_trial "$1"
  rm -rf "$STAGE/trial-home"
}

stage_trial_overlay() {
  local prefix=$TREE/overlays/trial/opt/penstock input
  stage_local_stack
  # The JVM ignores a class archive if a jar's time differs from that in training. Jib gives every file this time.
  # shellcheck disable=SC2086 # a list of folders
  input=$(cd "$TREE/lib" && find $TRAINED_SERVICES -name '*.jar' -exec touch -d @1 {} + -exec cksum {} + | LC_ALL=C sort)
  cached trial "$input $(cat "$STAGE/runtime.key" "$PACKAGING/trial.sh")" make_trial
  mkdir -p "$prefix/lib"
  cp -al "$STAGE/trial" "$prefix/lib/trial"
}
