-- Secrets cannot be read back, so clients compare this number to notice that one was replaced.
alter table connector add column secrets_version bigint not null default 0;
alter table notification_channel add column secrets_version bigint not null default 0;
