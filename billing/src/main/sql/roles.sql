-- Run once by the server's administrator, before the first start, on billing's database (psql -v owner_password=… -v app_password=…).
-- billing_owner owns the schema and runs migrations; billing_app does all other work and is bound by row-level security.
create role billing_owner login password :'owner_password' nosuperuser nobypassrls nocreatedb nocreaterole;
create role billing_app login password :'app_password' nosuperuser nobypassrls nocreatedb nocreaterole;
-- An administrator who is no superuser needs these memberships to create the schema and to restore a backup.
grant billing_owner, billing_app to current_user;
create schema billing authorization billing_owner;
alter role billing_owner set search_path = billing;
alter role billing_app set search_path = billing;
alter role billing_app set timezone = 'UTC';
alter role billing_app set statement_timeout = '50s';
alter role billing_app set lock_timeout = '10s';
alter role billing_app set idle_in_transaction_session_timeout = '60s';
