-- The names of the limits that the tenant has set, separated by commas. Null in accounts that an earlier release made.
alter table account add column chosen_limits text;
