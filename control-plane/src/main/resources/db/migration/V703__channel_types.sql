-- Release 0.6.0 reads all four types, but still writes Slack and PagerDuty as a webhook with a format. The next release
-- drops the trigger, its function and the column format.
alter table notification_channel no force row level security;

create function merge_channel_format() returns trigger language plpgsql as $$
begin
  new.type := coalesce(new.format, new.type);
  new.format := null;
  return new;
end
$$;
create trigger merge_channel_format before insert or update of format on notification_channel
  for each row execute function merge_channel_format();
alter table notification_channel drop constraint notification_channel_type_check,
  add constraint notification_channel_type_check check (type in ('EMAIL', 'WEBHOOK', 'SLACK', 'PAGERDUTY'));

-- The update fires the trigger.
update notification_channel set format = format where format is not null;
alter table notification_channel force row level security;
