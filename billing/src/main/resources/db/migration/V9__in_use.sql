-- What the organisation really uses of each limit, as the control plane last measured it for a change of plan.
alter table subscription add column in_use jsonb;
