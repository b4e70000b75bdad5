-- A credential holds tags in lower case, so one whose id has capital letters may hold another user's id. Each is checked
-- after an hour, because a replica of the previous release does not know the task.
create index broker_user_capital_tags on broker_user (account_id) where tags <> lower(tags);

alter table broker_user no force row level security;
alter table issuance no force row level security;
alter table signing_key_group no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'issuance.check_id', i.id, i.org_id, i.account_id, 0,
    now() + interval '1 hour' + row_number() over () * interval '200 milliseconds'
  from issuance i join broker_user u on u.id = i.user_id join signing_key_group g on g.id = i.group_id
  where i.state = 'issued' and (i.expires_at is null or i.expires_at > now()) and g.template ~ '"kind"'
    and coalesce(i.tags, u.tags) <> lower(coalesce(i.tags, u.tags));
alter table due_task force row level security;
alter table signing_key_group force row level security;
alter table issuance force row level security;
alter table broker_user force row level security;
