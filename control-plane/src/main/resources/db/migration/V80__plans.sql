-- Plans: the copy of each organisation's entitlement, the two feeds between here and billing, and the limits on sign-ups.

-- `document` is the JSON of plan/Entitlement. The worker reads it to compare the copies with billing.
create table entitlement (
  org_id   text primary key references organization,
  document text not null
);

-- One row: how far billing's feed has been read, and the limits of a new organisation (null until billing has answered).
create table entitlement_feed (
  id           boolean primary key default true check (id),
  position     bigint not null,
  default_plan text,
  compared_at  timestamptz
);
insert into entitlement_feed (position) values (0);

-- One row for each organisation. `due_at` is set while its facts wait to be sent; `changed` is false for a mere repeat.
create table directory_task (
  org_id     text primary key,
  generation bigint not null default 1,
  changed    boolean not null default true,
  attempts   integer not null default 0,
  due_at     timestamptz default now()
);
create index directory_task_due on directory_task (changed desc, due_at) where due_at is not null;

-- `restriction` is `<restriction>:<reason>`, in the claims since `restriction_generation`. `held` is the JSON of account/Hold.
-- `pooled` has the broker count each limit as one sum over the account.
alter table account
  add column restriction text,
  add column restriction_generation bigint not null default 0,
  add column pooled boolean not null default false,
  add column held text;

-- `mailbox` and `key` are MACs, so these rows hold no address.
create table started_organization (
  mailbox text not null,
  org_id  text not null,
  primary key (mailbox, org_id)
);
create table barred_owner (
  mailbox  text not null,
  org_id   text not null references organization,
  by_staff boolean not null,
  primary key (mailbox, org_id)
);
create index barred_owner_org on barred_owner (org_id);
create table signup_count (
  key     text primary key,
  count   bigint not null,
  ends_at timestamptz not null
);
create index signup_count_end on signup_count (ends_at);

-- Organisations that exist keep everything they can do today.
alter table organization no force row level security;
insert into entitlement (org_id, document)
  select o.id, json_build_object(
    'org_id', o.id, 'generation', 0, 'plan', json_build_object('key', 'unlimited', 'version', 1, 'name', 'Unlimited'),
    'limits', l.limits, 'standing', json_build_object('state', 'active', 'restriction', 'none'))::text
  from organization o, (
    select json_object_agg(name, -1) as limits from unnest(array[
      'accounts', 'projects', 'members', 'connections', 'storage_bytes', 'memory_bytes', 'streams', 'consumers',
      'subscriptions', 'payload_bytes', 'imports', 'exports', 'leaf_nodes', 'max_ack_pending']) name) l;
insert into directory_task (org_id) select id from organization;
alter table organization force row level security;

-- Queues the organisation of the changed row. The argument names the column that holds its id.
create function queue_directory() returns trigger language plpgsql set search_path = ${flyway:defaultSchema} as $$
begin
  insert into directory_task (org_id) values (to_jsonb(case when tg_op = 'DELETE' then old else new end) ->> tg_argv[0])
    on conflict (org_id) do update set generation = directory_task.generation + 1, changed = true, attempts = 0, due_at = now();
  return null;
end
$$;

-- The triggers run at commit, so the queue's row is the last lock that a transaction takes.
create constraint trigger organization_directory after insert or update of name, state on organization
  deferrable initially deferred for each row execute function queue_directory('id');
create constraint trigger account_directory_update after update on account deferrable initially deferred for each row
  when ((old.name, old.public_key, old.state, old.limits, old.held) is distinct from (new.name, new.public_key, new.state, new.limits, new.held))
  execute function queue_directory('org_id');
create constraint trigger account_directory after insert or delete on account
  deferrable initially deferred for each row execute function queue_directory('org_id');

do $$
declare
  t text;
begin
  foreach t in array array['project', 'membership', 'invitation', 'role_assignment'] loop
    execute format('create constraint trigger %I after insert or update or delete on %I deferrable initially deferred'
      ' for each row execute function queue_directory(''org_id'')', t || '_directory', t);
  end loop;
  foreach t in array array['entitlement', 'entitlement_feed', 'directory_task', 'started_organization', 'barred_owner', 'signup_count'] loop
    execute format('alter table %I enable row level security', t);
    execute format('alter table %I force row level security', t);
  end loop;
end
$$;

create policy entitlement_tenant on entitlement using (org_id = app_org()) with check (org_id = app_org());
create policy entitlement_worker on entitlement for select using (app_worker());
create policy entitlement_feed_read on entitlement_feed for select using (app_worker() or app_org() is not null);
create policy entitlement_feed_write on entitlement_feed for update using (app_worker()) with check (app_worker());
create policy directory_task_tenant on directory_task
  using (org_id = app_org() or app_worker()) with check (org_id = app_org() or app_worker());
create policy started_organization_holder on started_organization
  using (mailbox = app_secret_hash()) with check (mailbox = app_secret_hash());
create policy barred_owner_tenant on barred_owner using (org_id = app_org()) with check (org_id = app_org());
create policy barred_owner_holder on barred_owner for select using (mailbox = app_secret_hash());
create policy signup_count_holder on signup_count
  using (key = app_secret_hash() or app_worker()) with check (key = app_secret_hash());

grant select, insert, update, delete on entitlement, directory_task, started_organization, barred_owner, signup_count to ${app_role};
grant select, update on entitlement_feed to ${app_role};
