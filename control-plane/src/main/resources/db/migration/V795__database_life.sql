-- Changes whenever the database may have gone back in time: at a start of the server, which a failover and a restore of its
-- files need, and when the accounts are loaded from a dump or the database is copied.
create function database_life() returns text language sql stable as $$
  select concat_ws(' ', extract(epoch from pg_postmaster_start_time()), oid, pg_relation_filenode('control_plane.account'))
    from pg_database where datname = current_database()
$$;

-- Null for an account that is older than this column.
alter table account add column created_in_life text;
alter table account alter column created_in_life set default database_life();
