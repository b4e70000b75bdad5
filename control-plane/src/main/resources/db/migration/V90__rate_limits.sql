-- Each column holds rates as the tags of a JWT, separated by commas. Empty means that no rate is limited.
alter table account add column rate_limits text not null default '';
alter table account add column plan_rate_limits text not null default '';
alter table broker_user add column rate_limits text not null default '';
