-- One row for each account that the advisor has looked at. Its lock orders the checks of the account, and with them its alerts.
create table advisor_state (
  id         text not null primary key,
  org_id     text not null,
  settings   text not null,
  checked_at timestamptz,
  complete   boolean not null,
  omitted    integer not null,
  trends     text not null,
  findings   text not null,
  foreign key (org_id, id) references account (org_id, id) on delete cascade
);

create table notification_channel (
  id              text not null primary key,
  org_id          text not null references organization on delete cascade,
  name            text not null,
  type            text not null check (type in ('EMAIL', 'WEBHOOK')),
  target          text not null,
  enabled         boolean not null,
  secret          bytea,
  code_mac        bytea,
  code_expires_at timestamptz,
  confirmed       boolean not null,
  version         bigint not null,
  created_at      timestamptz not null,
  updated_at      timestamptz not null,
  unique (org_id, id),
  unique (org_id, name)
);

create table alert_rule (
  id          text not null primary key,
  org_id      text not null,
  account_id  text not null,
  name        text not null,
  enabled     boolean not null,
  condition   text not null,
  channel_ids text[] not null,
  version     bigint not null,
  created_at  timestamptz not null,
  updated_at  timestamptz not null,
  unique (org_id, account_id, name),
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);

-- A resolved alert outlives its rule. `notified` lists the channels that got the firing notice.
create table alert (
  id          text not null primary key,
  org_id      text not null,
  account_id  text not null,
  rule_id     text not null,
  rule_name   text not null,
  kind        text not null,
  target      text not null,
  state       text not null check (state in ('PENDING', 'FIRING', 'RESOLVED')),
  title       text not null,
  detail      text not null,
  since       timestamptz not null,
  fired_at    timestamptz,
  resolved_at timestamptz,
  resolution  text,
  notified    text[] not null,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index alert_of_account on alert (org_id, account_id, id);
create unique index alert_open on alert (account_id, rule_id, kind, md5(target)) where state <> 'RESOLVED';

-- The outbox of notices and their log. `seq` keeps a recovery behind its firing.
create table alert_delivery (
  id          text not null primary key,
  seq         bigint generated always as identity,
  org_id      text not null,
  channel_id  text not null,
  account_id  text,
  alert_id    text,
  notice      text not null,
  state       text not null check (state in ('PENDING', 'DELIVERED', 'FAILED', 'DROPPED')),
  attempts    integer not null,
  due_at      timestamptz,
  status      integer,
  error       text,
  created_at  timestamptz not null,
  finished_at timestamptz,
  foreign key (org_id, channel_id) references notification_channel (org_id, id) on delete cascade,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index alert_delivery_of_channel on alert_delivery (org_id, channel_id, id);
create index alert_delivery_due on alert_delivery (due_at) where state = 'PENDING';
create index alert_delivery_of_alert on alert_delivery (alert_id, channel_id) where state = 'PENDING';

-- What an organisation has sent on one day.
create table alert_quota (
  org_id text not null references organization on delete cascade,
  kind   text not null,
  day    date not null,
  used   integer not null,
  primary key (org_id, kind)
);

do $$
declare
  t text;
begin
  foreach t in array array['advisor_state', 'notification_channel', 'alert_rule', 'alert', 'alert_delivery', 'alert_quota'] loop
    execute format('alter table %I enable row level security', t);
    execute format('alter table %I force row level security', t);
    execute format('create policy %I on %I using (org_id = app_org()) with check (org_id = app_org())', t || '_tenant', t);
  end loop;
end
$$;
create policy alert_delivery_waiting on alert_delivery for select using (app_worker() and state = 'PENDING');

grant select, insert, update, delete
  on advisor_state, notification_channel, alert_rule, alert, alert_delivery, alert_quota to ${app_role};
