-- The names of the limits that the tenant has set, separated by commas. Null in accounts that an earlier release made.
alter table account add column chosen_limits text;

-- A downgrade that is already scheduled needs a report of real use too. The reports are spread over six hours.
alter table entitlement no force row level security;
alter table due_task no force row level security;
insert into due_task (kind, ref, org_id, account_id, attempts, due_at)
  select 'plan.report_use', org_id, org_id, '', 0, now() + interval '30 minutes' + random() * interval '6 hours'
  from entitlement where document::json -> 'plan' ->> 'key' not in ('free', 'unlimited');
alter table due_task force row level security;
alter table entitlement force row level security;
