-- The consumers in a snapshot that belong to connectors (ids, separated by spaces), and to mirrors and sources.
-- connector_ids is null if an earlier release took the snapshot.
alter table stream_snapshot
  add column connector_ids text,
  add column copy_consumers bigint not null default 0;
