-- What overrides have taken from the account's limits, so that their end gives it back. The next release drops nothing.
alter table account add column cut_limits text not null default '[]';
