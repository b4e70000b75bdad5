-- The previous release fails on a kind of finding that it does not know, in both columns that it reads.
alter table advisor_state add column new_findings text not null default '[]';
