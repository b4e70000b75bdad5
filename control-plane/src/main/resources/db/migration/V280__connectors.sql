-- A worker holds the leases of its connectors for 30 s after seen_at.
create table connector_worker (
  id          text not null primary key,
  region      text not null,
  max_runners integer not null,
  seen_at     timestamptz not null,
  -- Heartbeats of any worker have arrived without a long gap since this time.
  heard_since timestamptz not null
);

create table connector (
  id              text not null primary key,
  org_id          text not null,
  account_id      text not null,
  name            text not null,
  stream          text not null,
  region          text not null,
  definition      text not null,
  -- JSON object of values that only account-service can open.
  secrets         text not null,
  paused          boolean not null,
  -- Whether the account is deleted or its clients are locked out.
  account_stopped boolean not null,
  resets          integer not null default 0,
  since           timestamptz not null default now(),
  version         bigint not null default 1,
  created_at      timestamptz not null default now(),
  updated_at      timestamptz not null default now(),

  epoch           bigint not null default 0,
  worker          text,
  -- When account-service last confirmed the lease of this epoch.
  registered_at   timestamptz,
  -- No worker gets the connector before this time, because a reset is under way.
  start_after     timestamptz not null default now(),

  -- The newest report of this epoch. Null until the worker has sent one.
  state           text,
  cause           text,
  reason          text,
  lag             bigint,
  down_since      timestamptz default now(),
  last_success_at timestamptz,
  last_error      text,
  last_error_at   timestamptz,
  positions       text not null default '{}',
  -- Messages copied, skipped and dead-lettered: in total, and before this epoch.
  counts          bigint[] not null default '{0,0,0}',
  counts_before   bigint[] not null default '{0,0,0}',
  unique (org_id, account_id, name),
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index connector_of_worker on connector (worker) where worker is not null;
create index connector_waiting on connector (id) where worker is null and not paused and not account_stopped;

-- Connection tests. A row outlives its connector, because it counts towards the account's rate.
create table connector_test (
  connector_id text not null,
  number       bigint not null,
  org_id       text not null,
  account_id   text not null,
  worker       text,
  cause        text,
  -- Null until the worker has answered.
  message      text,
  created_at   timestamptz not null default now(),
  primary key (connector_id, number),
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index connector_test_account on connector_test (org_id, account_id);

-- The workers' statements, each of which is accepted once.
create table used_statement (
  id          text not null primary key,
  valid_until timestamptz not null
);

-- Starts a new epoch. Epochs follow the clock, so that they still rise after the database is restored.
create function next_connector_epoch() returns trigger language plpgsql as $$
begin
  new.epoch := greatest(old.epoch + 1, cast(extract(epoch from clock_timestamp()) * 1000 as bigint));
  new.registered_at := null;
  new.state := null;
  new.cause := null;
  new.reason := null;
  new.lag := null;
  new.counts_before := new.counts;
  new.down_since := case when old.paused or old.account_stopped then now() else coalesce(old.down_since, now()) end;
  if new.paused or new.account_stopped or new.region <> old.region then
    new.worker := null;
  end if;
  return new;
end
$$;
create trigger connector_epoch before update on connector for each row
  when ((old.worker, old.definition, old.secrets, old.paused, old.account_stopped, old.region, old.start_after) is distinct from
        (new.worker, new.definition, new.secrets, new.paused, new.account_stopped, new.region, new.start_after))
  execute function next_connector_epoch();

create function stops_connectors(state text, restriction text) returns boolean language sql immutable
  return state <> 'active' or coalesce(starts_with(restriction, 'stop_all:'), false);

-- Heartbeats cannot read accounts, so the connectors keep a copy of this flag.
create function copy_account_stopped() returns trigger language plpgsql set search_path = ${flyway:defaultSchema} as $$
begin
  update connector set account_stopped = stops_connectors(new.state, new.restriction) where org_id = new.org_id and account_id = new.id;
  return null;
end
$$;
create trigger account_connectors after update on account for each row
  when ((old.state, old.restriction) is distinct from (new.state, new.restriction)) execute function copy_account_stopped();

create constraint trigger connector_directory after insert or delete on connector
  deferrable initially deferred for each row execute function queue_directory('org_id');

alter table connector enable row level security;
alter table connector force row level security;
create policy connector_tenant on connector using (org_id = app_org() or app_worker()) with check (org_id = app_org() or app_worker());

alter table connector_test enable row level security;
alter table connector_test force row level security;
create policy connector_test_tenant on connector_test
  using (org_id = app_org() or app_worker()) with check (org_id = app_org() or app_worker());

alter table connector_worker enable row level security;
alter table connector_worker force row level security;
create policy connector_worker_read on connector_worker for select using (app_org() is not null);
create policy connector_worker_write on connector_worker using (app_worker()) with check (app_worker());

grant select, insert, update, delete on connector, connector_test, connector_worker, used_statement to ${app_role};
