-- Release 0.6.0 reads a plain condition, but still nests one that has newer kinds of finding. The next release drops the
-- trigger and its function.
alter table alert_rule no force row level security;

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

-- The update fires the trigger.
update alert_rule set condition = condition where condition ~ ',"(latest|full|whole)":\{';
alter table alert_rule force row level security;
