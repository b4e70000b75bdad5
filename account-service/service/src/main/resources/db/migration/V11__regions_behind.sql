-- The regions that have not confirmed the account's latest claims, separated by commas.
alter table account add column regions_behind text not null default '';
create index account_behind on account (account_id) where regions_behind <> '';
