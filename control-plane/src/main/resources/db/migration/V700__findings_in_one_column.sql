-- Findings were stored in layers, so that a release never met a kind that it did not know. Release 0.6.0 knows all kinds
-- and reads the plain form, but it still writes the layers, which the trigger merges. The next release drops the trigger,
-- its function, and the columns incidents, new_findings and latest_findings.
--
-- The JSON is handled as text, because PostgreSQL's JSON operators refuse an escaped NUL.
alter table advisor_state no force row level security;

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

-- The update fires the trigger.
update advisor_state set incidents = incidents where (incidents, new_findings, latest_findings) <> ('[]', '[]', '[]');
alter table advisor_state force row level security;
