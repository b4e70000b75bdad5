-- A stream has at most one schedule. Its next run is a due task.
create table snapshot_schedule (
  -- <account>/<stream>
  id             text not null primary key,
  org_id         text not null,
  account_id     text not null,
  stream         text not null,
  every_seconds  bigint not null,
  -- Runs are counted from this time, or from created_at where it is null.
  start_at       timestamptz,
  keep           integer not null,
  with_consumers boolean not null,
  next_at        timestamptz not null,
  created_at     timestamptz not null,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index snapshot_schedule_account on snapshot_schedule (org_id, account_id);

alter table snapshot_schedule enable row level security;
alter table snapshot_schedule force row level security;
create policy snapshot_schedule_tenant on snapshot_schedule using (org_id = app_org()) with check (org_id = app_org());

grant select, insert, update, delete on snapshot_schedule to ${app_role};

-- Whether a schedule took the snapshot, and so may delete it.
alter table stream_snapshot add column scheduled boolean not null default false;
