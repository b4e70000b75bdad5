-- The provider's client secret is in Keycloak only. Sessions from before sso_since came through a former provider.
alter table organization
  add column sso_issuer text,
  add column sso_client_id text,
  add column sso_since timestamptz,
  add column sso_version bigint not null default 0,
  add column require_sso boolean not null default false,
  add column require_second_factor boolean not null default false;

create table second_factor (
  user_id        text not null primary key references app_user (id),
  -- The app's secret is a MAC of this random text, so the database alone does not give it away.
  salt           text not null,
  confirmed      boolean not null,
  -- The time step of the last accepted code. Codes up to it are refused.
  last_step      bigint not null,
  -- SHA-256 of the unused recovery codes, in hex, separated by spaces.
  recovery_codes text not null
);

-- The Keycloak sessions that gave a code.
create table second_factor_session (
  user_id    text not null references second_factor (user_id) on delete cascade,
  sid        text not null,
  expires_at timestamptz not null,
  primary key (user_id, sid)
);

-- Counted for each way of signing in, so that an organisation's provider cannot lock a person out elsewhere.
create table second_factor_failure (
  user_id      text not null references second_factor (user_id) on delete cascade,
  -- Empty for the password.
  provider     text not null,
  failures     integer not null,
  locked_until timestamptz not null,
  primary key (user_id, provider)
);

alter table second_factor enable row level security;
alter table second_factor force row level security;
create policy second_factor_own on second_factor using (user_id = app_user_id()) with check (user_id = app_user_id());
alter table second_factor_session enable row level security;
alter table second_factor_session force row level security;
create policy second_factor_session_own on second_factor_session
  using (user_id = app_user_id()) with check (user_id = app_user_id());
alter table second_factor_failure enable row level security;
alter table second_factor_failure force row level security;
create policy second_factor_failure_own on second_factor_failure
  using (user_id = app_user_id()) with check (user_id = app_user_id());

grant select, insert, update, delete on second_factor, second_factor_session, second_factor_failure to ${app_role};
