-- Presets allow more subjects, and clients may subscribe to their account's events, so every account is signed again.
alter table account no force row level security;
alter table sync_task no force row level security;
update account set desired_generation = desired_generation + 1, sync_state = 'syncing', sync_since = now()
  where state <> 'deleting';
insert into sync_task (account_id, org_id, attempts, due_at) select id, org_id, 0, now() from account where state <> 'deleting'
  on conflict (account_id) do update set attempts = 0, due_at = excluded.due_at;
alter table account force row level security;
alter table sync_task force row level security;
