-- Presets allow more subjects, and clients may subscribe to their account's events, so every account is signed again.
-- The tasks wait an hour, because a replica of the previous release would sign the former subjects.
alter table account no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'account.sign', id, org_id, id, 0, now() + interval '1 hour' + row_number() over () * interval '200 milliseconds'
  from account where state <> 'deleting';
alter table due_task force row level security;
alter table account force row level security;
