-- Rate limits that hold for all control planes, and the rotation of the session secret.

-- One row for each token bucket in use, with the time at which the bucket is full again. A crash may empty the table.
-- `added` and `latest` carry the last use and the bound of `full_at` into the upsert, which thus needs no join.
create unlogged table rate_bucket (
  caller  text not null,
  kind    text not null,
  full_at timestamptz not null,
  added   interval,
  latest  timestamptz,
  primary key (caller, kind)
);

-- Keys that outlast a rotation, sealed under the session secret. The oldest row of a label that opens counts.
create table lasting_key (
  id     bigint generated always as identity primary key,
  label  text not null,
  sealed bytea not null
);

alter table rate_bucket enable row level security;
alter table rate_bucket force row level security;
create policy rate_bucket_worker on rate_bucket using (app_worker()) with check (app_worker());

alter table lasting_key enable row level security;
alter table lasting_key force row level security;
create policy lasting_key_worker on lasting_key using (app_worker()) with check (app_worker());

-- The worker finds the signing keys that need sealing again. Only their organisation's context can change them.
create policy notification_channel_sealed on notification_channel for select using (app_worker() and secret is not null);

grant select, insert, update, delete on rate_bucket to ${app_role};
grant select, insert, update on lasting_key to ${app_role};
