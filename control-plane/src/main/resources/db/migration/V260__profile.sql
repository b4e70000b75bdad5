-- ID tokens from before this time may hold the former name or address.
alter table app_user add column profile_changed_at timestamptz;

-- The code that was last mailed to a person's new address. The MAC covers the address, which is not stored.
create table email_change (
  user_id       text primary key references app_user,
  code_mac      bytea not null,
  tries         integer not null,
  expires_at    timestamptz not null,
  sent_count    integer not null,
  count_ends_at timestamptz not null
);
alter table email_change enable row level security;
alter table email_change force row level security;
create policy email_change_own on email_change using (user_id = app_user_id()) with check (user_id = app_user_id());

grant select, insert, update, delete on email_change to ${app_role};
