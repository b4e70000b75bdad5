-- Projects that exist keep working as before: their streams may have one replica.
alter table project add column min_replicas integer not null default 1 check (min_replicas between 1 and 5);

-- The broker enforces deletion protection from stream metadata. One task for each account writes it to the streams that exist.
alter table stream_record no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select distinct 'streams.protect', account_id, org_id, account_id, 0, now() from stream_record;
alter table due_task force row level security;
alter table stream_record force row level security;
