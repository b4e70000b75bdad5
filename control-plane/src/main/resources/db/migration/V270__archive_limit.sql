-- The archive limit has its own column, because the previous release refuses unknown fields in `limits`.
-- Null in accounts that an earlier release made: those in a pool may archive nothing, and the others any amount.
alter table account add column archive_bytes bigint;

create constraint trigger account_directory_archive after update on account deferrable initially deferred for each row
  when (old.archive_bytes is distinct from new.archive_bytes)
  execute function queue_directory('org_id');
