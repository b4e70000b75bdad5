-- stalled: the card provider gave the last automatic charge no outcome.
-- grace_until: dunning counts from this time if it is after the invoice's due date.
alter table card_collection
  add column stalled boolean not null default false,
  add column grace_until timestamptz;
