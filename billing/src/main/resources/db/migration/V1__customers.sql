-- Each transaction sets `app.org_id` (one organisation's rows) or `app.worker` (all rows). With neither, no row is visible.
create function app_org() returns text language sql stable as $$ select nullif(current_setting('app.org_id', true), '') $$;
create function app_worker() returns boolean language sql stable as $$ select coalesce(current_setting('app.worker', true), '') = 'on' $$;

grant usage on schema billing to ${app_role};
alter default privileges grant select, insert, update, delete on tables to ${app_role};
alter default privileges grant usage, select on sequences to ${app_role};

-- The subqueries make PostgreSQL read each setting once a statement, not once a row.
create procedure tenant_table(name text) language plpgsql as $$
begin
  execute format('alter table %I enable row level security, force row level security', name);
  execute format('create policy tenant on %I using (org_id = (select app_org()) or (select app_worker()))', name);
end $$;

create procedure worker_table(name text) language plpgsql as $$
begin
  execute format('alter table %I enable row level security, force row level security', name);
  execute format('create policy worker on %I using ((select app_worker()))', name);
end $$;

-- Every transaction may read a shared table; only workers write it.
create procedure shared_table(name text) language plpgsql as $$
begin
  call worker_table(name);
  execute format('create policy readers on %I for select using (true)', name);
end $$;

create table customer (
  org_id          text primary key,
  generation      bigint not null,
  name            text not null,
  closed          boolean not null,
  initial_plan    text,
  owner_emails    text[] not null,
  used            jsonb not null,
  created_at      timestamptz not null,
  legal_name      text,
  address_line1   text,
  address_line2   text,
  postal_code     text,
  city            text,
  region          text,
  country         text,
  tax_id          text,
  tax_status      text not null check (tax_status in ('NONE', 'UNVERIFIED', 'VALID')),
  po_number       text,
  emails          text[] not null,
  currency        text not null,
  currency_fixed  boolean not null,
  profile_version bigint not null
);
call tenant_table('customer');

create table project (
  project_id text primary key,
  org_id     text not null references customer,
  name       text not null
);
create index project_org on project (org_id);
call tenant_table('project');

create table account (
  account_id text primary key,
  org_id     text not null references customer,
  project_id text not null,
  name       text not null,
  public_key text unique,
  deleted    boolean not null
);
create index account_org on account (org_id);
call tenant_table('account');

create table notice (
  org_id     text not null references customer,
  key        text not null,
  recipient  text not null,
  subject    text not null,
  body       text not null,
  created_at timestamptz not null,
  next_at    timestamptz,
  attempts   integer not null default 0,
  primary key (org_id, key, recipient)
);
create index notice_due on notice (next_at) where next_at is not null;
create index notice_age on notice (created_at);
call tenant_table('notice');

-- From `real_time` on, billing's time is real time plus the offset. Empty unless the clock is movable.
create table clock_move (
  real_time     timestamptz primary key,
  offset_millis bigint not null
);
call shared_table('clock_move');
