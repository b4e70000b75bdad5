-- Release 0.6.0 charges for usage that a month's plans include, so it closes no month beside a newer replica.
-- Its connections have no version in their name. It still closes months when it runs alone, as after going back.
-- The next release drops this function and its trigger.
create function refuse_close_beside_newer_release() returns trigger language plpgsql as $$
begin
  if exists (select from pg_stat_activity
             where datname = current_database() and application_name like 'penstock-billing %') then
    raise exception 'a replica of a newer release closes the months';
  end if;
  return new;
end $$;

create trigger newest_release_closes_months before update of open_month on subscription for each row
  when (new.open_month <> old.open_month and current_setting('application_name') = 'penstock-billing')
  execute function refuse_close_beside_newer_release();
