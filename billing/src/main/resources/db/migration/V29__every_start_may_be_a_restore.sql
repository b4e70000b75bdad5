-- started_at: when the PostgreSQL server on which billing last ran was started.
-- unchecked_since: it was started again, and nobody has looked for lost charges from this time on.
-- unplaced_at: when the charges in `unplaced` were found.
alter table billing_hold
  add column started_at timestamptz not null default pg_postmaster_start_time(),
  add column unchecked_since timestamptz,
  add column unplaced_at timestamptz not null default now();
