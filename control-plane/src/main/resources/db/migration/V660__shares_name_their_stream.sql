-- A stream share names its stream's birth, so that it does not cover a later stream of that name.
alter table stream_share add column stream_birth text, add column stream_gone boolean not null default false;
grant update (stream_birth, stream_gone) on stream_share to ${app_role};

-- The target may update the row too, but only its decision.
create function stream_share_owner_only() returns trigger language plpgsql as $$
begin
  raise exception 'only the owner of a share chooses its stream';
end
$$;
create trigger stream_share_owner_only before update of stream_birth, stream_gone on stream_share
  for each row when (old.org_id <> app_org()) execute function stream_share_owner_only();

-- Only the broker knows the births, so a task finds each. The accounts are signed once more after an hour, because a replica of the
-- previous release would leave the births out.
alter table stream_share no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'stream_share.bind', id, org_id, account_id, 0, now() from stream_share;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'account.sign', account_id, org_id, account_id, 0, now() + interval '1 hour' + row_number() over () * interval '200 milliseconds'
  from (select distinct org_id, account_id from stream_share) owners
  on conflict (kind, ref) do update set due_at = greatest(due_task.due_at, excluded.due_at);
alter table due_task force row level security;
alter table stream_share force row level security;
