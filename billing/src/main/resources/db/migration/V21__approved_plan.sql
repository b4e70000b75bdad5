-- The plan on which the organisation has no caps before its first payment. The upgrade caps nobody on a present plan.
alter table subscription add column approved_plan text;

select set_config('app.worker', 'on', true);
update subscription set approved_plan = plan_key where trial_ends_at is null;
select set_config('app.worker', '', true);
