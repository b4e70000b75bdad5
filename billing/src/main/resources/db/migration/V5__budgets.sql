create table budget (
  id              text primary key,
  org_id          text not null references customer,
  name            text not null,
  project_id      text,
  amount          bigint not null check (amount > 0),
  currency        text not null,
  thresholds      integer[] not null,
  action          text not null check (action in ('ALERT', 'BLOCK_GROWTH', 'STOP_PUBLISH', 'STOP_ALL')),
  recipients      text[] not null,
  created_at      timestamptz not null,
  version         bigint not null,
  request_key     text,
  -- The state of `period`.
  period          text not null,
  fired           integer[] not null,
  forecast_fired  boolean not null,
  enforced        boolean not null,
  lifted_until    timestamptz,
  armed_spent     bigint not null,
  armed_traffic   bigint not null,
  settle_at       timestamptz,
  unique (org_id, request_key)
);
call tenant_table('budget');

-- One row for each organisation: its capped allowance, and when its budgets and allowance need evaluating.
create table budget_watch (
  org_id           text primary key references customer,
  allowance_used   boolean not null,
  default_budget   text,
  -- Evaluate at `due_at`; or from `quiet_until` on, if usage_org has passed both `seen_revision` and `egress_mark`.
  due_at           timestamptz,
  quiet_until      timestamptz not null,
  seen_revision    bigint not null,
  egress_mark      numeric,
  enforcing        boolean not null,
  -- Overshoot credited in `credited_period`.
  credited_period  text,
  credited         bigint not null
) with (fillfactor = 70);
call tenant_table('budget_watch');
