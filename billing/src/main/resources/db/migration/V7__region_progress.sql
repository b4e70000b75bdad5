-- How far the usage stream of each further region has been read. The default region stays in metering_progress.
create table metering_region_progress (
  region     text primary key,
  drained_at timestamptz not null
);
call shared_table('metering_region_progress');
