-- A stream that its account lets another one mirror. Like `share`, the row is seen by the owner and by the target. Its exports and
-- imports have no rows: they are derived from this one.
create table stream_share (
  id                  text not null primary key,
  org_id              text not null,
  account_id          text not null,
  stream              text not null,
  target_public_key   text not null,
  target_account_id   text,
  state               text not null check (state in ('offered', 'accepted', 'declined')),
  expires_at          timestamptz,
  decided_at          timestamptz,
  exporter_public_key text not null,
  exporter_name       text not null,
  api_token           text not null,
  deliver_token       text not null,
  importer_org_id     text,
  importer_account_id text,
  version             bigint not null,
  created_at          timestamptz not null,
  updated_at          timestamptz not null,
  unique (org_id, account_id, stream, target_public_key),
  foreign key (org_id, account_id) references account (org_id, id)
);
create index stream_share_target on stream_share (target_public_key, id);
create index stream_share_importer on stream_share (importer_account_id);

alter table stream_share enable row level security;
alter table stream_share force row level security;
create policy stream_share_read on stream_share for select
  using (org_id = app_org() or target_public_key in (select public_key from account where public_key is not null));
create policy stream_share_make on stream_share for insert with check (org_id = app_org());
create policy stream_share_change on stream_share for update
  using (org_id = app_org() or target_public_key in (select public_key from account where public_key is not null))
  with check (org_id = app_org() or target_public_key in (select public_key from account where public_key is not null));
create policy stream_share_remove on stream_share for delete using (org_id = app_org());

-- Only the target's decision changes after the insert.
grant select, insert, delete, update (state, decided_at, importer_org_id, importer_account_id, version, updated_at)
  on stream_share to ${app_role};
