-- One row for each organisation with usage. Writers lock it, so a cut-off sees every write either before or after it.
create table usage_org (
  org_id       text primary key references customer,
  cut_off      timestamptz not null default 'epoch',
  -- Both only rise. Budgets compare them with the values they last saw.
  revision     bigint not null default 0,
  egress_bytes numeric not null default 0,
  updated_at   timestamptz,
  -- The last comparison of the hours with the counters, and what differed.
  checked_at   timestamptz,
  mismatch     text
) with (fillfactor = 50);
call tenant_table('usage_org');

-- Usually one row for each account and hour. A move to another project or a cut-off starts a second one.
create table usage_hour (
  hour                 timestamptz not null,
  after_cut_off        timestamptz not null,
  egress_bytes         bigint not null,
  ingress_bytes        bigint not null,
  messages_out         bigint not null,
  messages_in          bigint not null,
  connections_max      bigint not null,
  estimated            boolean not null,
  storage_byte_seconds numeric not null,
  org_id               text collate "C" not null,
  account_id           text collate "C" not null,
  project_id           text collate "C" not null,
  primary key (org_id, hour, account_id, project_id, after_cut_off)
) with (fillfactor = 90);
call tenant_table('usage_hour');

-- Months that got usage after a cut-off for hours before it.
create table usage_late (
  org_id        text not null,
  after_cut_off timestamptz not null,
  month         timestamptz not null,
  primary key (org_id, after_cut_off, month)
);
call tenant_table('usage_late');

-- Whose usage a public key's is from `valid_from` on. A key's first row also covers all earlier time.
create table usage_owner (
  public_key text not null,
  valid_from timestamptz not null,
  org_id     text not null references customer,
  account_id text not null,
  project_id text not null,
  primary key (public_key, valid_from)
);
create index usage_owner_org on usage_owner (org_id);
call tenant_table('usage_owner');

-- Usage that is in no bill: its public key is not known yet, or it arrived too late.
create table usage_held (
  reason               text not null check (reason in ('UNKNOWN_KEY', 'TOO_LATE')),
  public_key           text not null,
  hour                 timestamptz not null,
  egress_bytes         bigint not null,
  ingress_bytes        bigint not null,
  messages_out         bigint not null,
  messages_in          bigint not null,
  storage_byte_seconds numeric not null,
  connections_max      bigint not null,
  estimated            boolean not null,
  received_at          timestamptz not null,
  primary key (reason, public_key, hour)
);
create index usage_held_key on usage_held (public_key);
call worker_table('usage_held');

-- What retention removed from one side of the comparison: counters + carry = hours + held usage.
-- The owner is an organisation's id or a public key.
create table usage_carry (
  owner                text primary key,
  egress_bytes         numeric not null,
  storage_byte_seconds numeric not null
);
call worker_table('usage_carry');

-- The last accepted sample for each account and boot. Times in the metering tables are real times.
create table metering_counter (
  public_key           text not null,
  boot                 text not null,
  since                timestamptz not null,
  seq                  bigint not null,
  time                 timestamptz not null,
  egress_bytes         numeric not null,
  ingress_bytes        numeric not null,
  messages_out         numeric not null,
  messages_in          numeric not null,
  storage_byte_seconds numeric not null,
  connections_max      bigint not null,
  previous_time        timestamptz not null,
  previous_connections bigint not null,
  received_at          timestamptz not null,
  primary key (public_key, boot, since)
) with (fillfactor = 50);
call worker_table('metering_counter');

create table metering_report (
  boot        text not null,
  seq         bigint not null,
  digest      bigint not null,
  received_at timestamptz not null,
  primary key (boot, seq)
);
create index metering_report_age on metering_report (received_at);
call worker_table('metering_report');

create table metering_quarantine (
  id          bigint generated always as identity primary key,
  reason      text not null,
  detail      text not null,
  received_at timestamptz not null
);
call worker_table('metering_quarantine');

-- Every report that the stream stored before `drained_at`, in billing's time, is in the tables above.
create table metering_progress (
  only_row   boolean primary key default true check (only_row),
  drained_at timestamptz not null
);
call shared_table('metering_progress');
