# shellcheck shell=sh
# Sourced by systemd/new-secrets.sh and helm/set-up.sh. Each function prints a psql script that makes only what is missing,
# so it can be repeated and changes no password.

psql_set() { printf "\\\\set %s '%s'\n" "$1" "$(printf %s "$2" | sed "s/[\\\\']/&&/g")"; }

# Skips each "create role" of the input if that role exists.
only_new_roles() {
  sed "s/^create role \"\{0,1\}\([A-Za-z0-9_-]*\).*/select to_regrole('\"\1\"') is null as missing \\\\gset\\
\\\\if :missing\\
&\\
\\\\endif/"
}

# $1: the database; $2: the role that owns it; $3: the role's password.
owned_database() {
  psql_set password "$3"
  only_new_roles <<SQL
create role $2 login password :'password';
select not exists (select from pg_database where datname = '$1') as missing \\gset
\\if :missing
grant $2 to current_user;
create database "$1" owner $2;
\\endif
\\connect "$1"
-- On Azure, the owner of a database does not own its schema "public".
select 'grant usage, create on schema public to $2' where not has_schema_privilege('$2', 'public', 'create') \\gexec
SQL
}

# $1: the database; $2: the service's schema; $3: its roles.sql; $4 and $5: the passwords of its owner and its app role.
service_database() {
  psql_set owner_password "$4"
  psql_set app_password "$5"
  cat <<SQL
select 'create database "$1"' where not exists (select from pg_database where datname = '$1') \\gexec
\\connect "$1"
select to_regnamespace('$2') is null as missing \\gset
\\if :missing
begin;
SQL
  only_new_roles <"$3"
  printf '%s\n' 'commit;' '\endif'
}

# $1: the role; $2: its password.
backup_role() {
  psql_set password "$2"
  only_new_roles <<SQL
\\echo The databases are ready. The backup role comes last: creating it needs BYPASSRLS and the right to grant pg_read_all_data.
create role "$1" login password :'password' bypassrls in role pg_read_all_data;
SQL
}
