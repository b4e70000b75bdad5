-- After a failure of the card provider, postponed_step begins no earlier than postponed_until.
alter table dunning_case
  add column postponed_step text,
  add column postponed_until timestamptz;
