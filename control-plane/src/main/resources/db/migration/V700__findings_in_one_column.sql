-- Findings, rules and channels were stored in layers, so that a release never met a kind that it did not know. Release 0.6.0
-- knows all kinds and reads the plain forms, but it still writes the layers. These triggers merge what it writes.
--
-- The next release drops the three triggers with their functions, notification_channel.format, and advisor_state.incidents,
-- new_findings and latest_findings.
--
-- The JSON is handled as text, because PostgreSQL's JSON operators refuse an escaped NUL.

create function merge_findings() returns trigger language plpgsql as $$
begin
  select '[' || coalesce(string_agg(substr(list, 2, length(list) - 2), ','), '') || ']' into new.findings
    from unnest(array[new.findings, new.incidents, new.new_findings, new.latest_findings]) list where list <> '[]';
  new.incidents := '[]';
  new.new_findings := '[]';
  new.latest_findings := '[]';
  return new;
end
$$;
create trigger merge_findings before insert or update of incidents, new_findings, latest_findings on advisor_state
  for each row execute function merge_findings();

-- The whole condition is in the last field: "latest", else "full", or "whole" in a rule of 0.3.0.
create function unnest_condition() returns trigger language plpgsql as $$
begin
  new.condition := coalesce(
    substring(new.condition from ',"latest":(\{.*\})\}$'),
    substring(new.condition from ',"(?:full|whole)":(\{.*\})\}$'),
    new.condition);
  return new;
end
$$;
create trigger unnest_condition before insert or update of condition on alert_rule
  for each row execute function unnest_condition();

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

-- These updates fire the triggers.
alter table advisor_state no force row level security;
alter table alert_rule no force row level security;
alter table notification_channel no force row level security;
update advisor_state set incidents = incidents where (incidents, new_findings, latest_findings) <> ('[]', '[]', '[]');
update alert_rule set condition = condition where condition ~ ',"(latest|full|whole)":\{';
update notification_channel set format = format where format is not null;
alter table notification_channel force row level security;
alter table alert_rule force row level security;
alter table advisor_state force row level security;
