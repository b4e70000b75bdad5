-- A webhook that retries each message needs a consumer without an ack window, which the clean-up task gives it.
-- The tasks wait an hour, because a replica of the previous release would leave the window as it is.
alter table connector no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'connector.cleanup', id || '/' || stream, org_id, account_id, 0,
    now() + interval '1 hour' + row_number() over () * interval '200 milliseconds'
  from connector
  where definition::json ->> 'on_error' = 'dead_letter' and (definition::json -> 'webhook' ->> 'concurrency')::int > 1
  on conflict (kind, ref) do update set due_at = greatest(due_task.due_at, excluded.due_at);
alter table due_task force row level security;
alter table connector force row level security;
