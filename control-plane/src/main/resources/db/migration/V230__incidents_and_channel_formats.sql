-- The previous release fails on a channel type or a kind of finding that it does not know, so the new ones get columns of their own.
alter table notification_channel add column format text check (format in ('SLACK', 'PAGERDUTY'));
alter table advisor_state add column incidents text not null default '[]';
