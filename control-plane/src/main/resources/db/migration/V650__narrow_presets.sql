-- Presets reach fewer inboxes and consumers, so their accounts are signed again.
-- The tasks wait an hour, because a replica of the previous release would sign the former subjects.
alter table account no force row level security;
alter table signing_key_group no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'account.sign', id, org_id, id, 0, now() + interval '1 hour' + row_number() over () * interval '200 milliseconds'
  from account where state <> 'deleting'
    and id in (select account_id from signing_key_group where template ~ '"kind"')
  on conflict (kind, ref) do update set due_at = greatest(due_task.due_at, excluded.due_at);
alter table due_task force row level security;
alter table signing_key_group force row level security;
alter table account force row level security;
