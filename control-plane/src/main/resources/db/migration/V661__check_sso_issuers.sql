-- A provider that admits people outside the organisation signs nobody in. This task tells the owners who have one.
alter table organization no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'sso.check', id, id, '', 0, now() from organization where sso_issuer is not null;
alter table due_task force row level security;
alter table organization force row level security;
