-- A snapshot's bytes are in a sealed stream of its account. The row describes it and is also its queue entry.
create table stream_snapshot (
  id             text not null primary key,
  org_id         text not null,
  account_id     text not null,
  stream         text not null,
  -- Null where the service has one region.
  region         text,
  description    text not null,
  with_consumers boolean not null,
  state          text not null check (state in ('CREATING', 'READY', 'RESTORING', 'FAILED', 'DELETING')),
  -- Why the snapshot failed, or its last restore.
  error          text,
  -- The stream's configuration: that at the request until the snapshot is taken.
  config         text not null,
  messages       bigint not null,
  consumers      bigint not null,
  stream_bytes   bigint not null,
  stored_bytes   bigint not null,
  digest         text,
  -- The configuration for the last restore, and the bytes that it has sent.
  restore_config text,
  restored_bytes bigint not null,
  -- Who works on it. Each attempt has a new holder.
  attempts       integer not null,
  lease_holder   text,
  lease_until    timestamptz,
  created_at     timestamptz not null,
  taken_at       timestamptz,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index stream_snapshot_account on stream_snapshot (org_id, account_id);

alter table stream_snapshot enable row level security;
alter table stream_snapshot force row level security;
create policy stream_snapshot_tenant on stream_snapshot using (org_id = app_org()) with check (org_id = app_org());

grant select, insert, update, delete on stream_snapshot to ${app_role};
