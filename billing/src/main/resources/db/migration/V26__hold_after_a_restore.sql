-- A restored dump has another server or another table. Whoever restores a copy of the disk sets the comment.
-- Some managed servers refuse these functions; the other parts then decide.
create function database_identity() returns text language plpgsql stable as $$
declare
  counter constant oid := 'billing.invoice_counter'::regclass;
  server text;
begin
  begin
    server := (pg_control_system()).system_identifier;
  exception when insufficient_privilege or feature_not_supported or undefined_function then
    server := '';
  end;
  return concat_ws('/', server, counter, obj_description(counter, 'pg_class'));
end $$;

-- It changes with a recovery to a point in time, and with a failover.
create function database_timeline() returns text language plpgsql stable as $$
begin
  return left(pg_walfile_name(pg_current_wal_lsn()), 8);
exception when insufficient_privilege or feature_not_supported or undefined_function or object_not_in_prerequisite_state then
  return '';
end $$;

-- One row. identity, timeline and seen_at: the database on which billing last ran, and when.
-- series: goes into the numbers of documents since the last release.
-- charges_since: the provider's charges from this time on have not been compared with the payments.
create table billing_hold (
  identity      text not null,
  timeline      text not null,
  seen_at       timestamptz not null,
  state         text not null check (state in ('RUNNING', 'HELD', 'RELEASING')),
  held_at       timestamptz,
  released_at   timestamptz,
  series        text,
  charges_since timestamptz,
  problem       text,
  unplaced      text[] not null default '{}'
);
-- Without the comment, so that billing is also held after the restore of an earlier release's backup.
insert into billing_hold (identity, timeline, seen_at, state)
values (substring(database_identity() from '^[^/]*/[^/]*'), database_timeline(), now(), 'RUNNING');
call shared_table('billing_hold');
