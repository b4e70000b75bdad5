-- When each account is sampled next. `woken` brings an idle account forward to `earliest_at`. `quiet_until` says that no client
-- connected between the last sample and that time.
create table sample_task (
  account_id   text primary key references account on delete cascade,
  org_id       text not null,
  large        boolean not null default false,
  woken        boolean not null default false,
  failures     integer not null default 0,
  quiet_until  timestamptz,
  earliest_at  timestamptz not null default now(),
  due_at       timestamptz not null default now(),
  leased_until timestamptz not null default 'epoch',
  next_at      timestamptz generated always as (case when woken then earliest_at else due_at end) stored
);
create index sample_task_next on sample_task (large, next_at);

-- The latest sample. `document` is the JSON of sample/Snapshot, compressed with gzip.
create table account_sample (
  account_id      text primary key references account on delete cascade,
  org_id          text not null,
  taken_at        timestamptz not null,
  idle_since      timestamptz not null,
  continues_until timestamptz not null,
  document        bytea not null
);

-- `stream` and `consumer` are empty where they do not apply. `active_at` is about when the series last had traffic.
create table history_series (
  id         bigint generated always as identity primary key,
  org_id     text not null,
  account_id text not null references account on delete cascade,
  stream     text not null,
  consumer   text not null,
  active_at  timestamptz not null,
  unique (account_id, stream, consumer)
);

-- The arrays have one element for each metric, in the order of history/Metric. A row also stands for the `repeats` - 1 steps before it.
create table history_bucket (
  series_id    bigint not null references history_series on delete cascade,
  starts_at    timestamptz not null,
  step_seconds integer not null,
  repeats      integer not null,
  org_id       text not null,
  means        real[] not null,
  peaks        real[] not null,
  seconds      real[] not null,
  primary key (series_id, step_seconds, starts_at)
) with (fillfactor = 85);

-- The first samples of the accounts that exist are spread over an hour.
alter table account no force row level security;
insert into sample_task (account_id, org_id, due_at) select id, org_id, now() + random() * interval '1 hour' from account;
alter table account force row level security;

-- A new account gets a moment to reach the broker.
create function queue_sample() returns trigger language plpgsql set search_path = ${flyway:defaultSchema} as $$
begin
  insert into sample_task (account_id, org_id, due_at) values (new.id, new.org_id, now() + interval '5 seconds');
  return null;
end
$$;
create trigger account_sample_task after insert on account for each row execute function queue_sample();

do $$
declare
  t text;
begin
  foreach t in array array['sample_task', 'account_sample', 'history_series', 'history_bucket'] loop
    execute format('alter table %I enable row level security', t);
    execute format('alter table %I force row level security', t);
    execute format('create policy %I on %I using (org_id = app_org()) with check (org_id = app_org())', t || '_tenant', t);
  end loop;
end
$$;
create policy sample_task_worker on sample_task using (app_worker()) with check (app_worker());

grant select, insert, update, delete on sample_task, account_sample, history_series, history_bucket to ${app_role};
