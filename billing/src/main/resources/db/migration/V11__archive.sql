-- The defaults keep the previous release's inserts working.
alter table usage_hour add column archive_byte_seconds numeric not null default 0;
alter table usage_held add column archive_byte_seconds numeric not null default 0;
alter table usage_carry add column archive_byte_seconds numeric not null default 0;
alter table metering_counter add column archive_byte_seconds numeric not null default 0;
