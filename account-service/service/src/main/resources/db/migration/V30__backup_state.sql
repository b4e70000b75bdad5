-- One row: how the last backups ended, and whether a restore is in progress. penstock-admin sets `restoring` when it
-- restores this database, before the service starts.
create table backup_state (
    id integer primary key check (id = 1),
    restoring boolean not null default false,
    attempted_at timestamptz,
    failed boolean not null default false,
    succeeded_at timestamptz,
    bytes bigint not null default 0,
    seconds bigint not null default 0
);
insert into backup_state (id) values (1);
