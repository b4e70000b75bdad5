-- An instant within an hour at which an organisation's plan or accrual changes. Earlier changes have no row, so their
-- hours stay divided by time, as they were invoiced. The next release drops nothing.
create table usage_division (
  org_id    text not null,
  starts_at timestamptz not null,
  primary key (org_id, starts_at)
);
call tenant_table('usage_division');

-- How much of a row of usage_hour happened from a division to the next one, or to the end of the hour.
create table usage_part (
  org_id               text collate "C" not null,
  starts_at            timestamptz not null,
  account_id           text collate "C" not null,
  project_id           text collate "C" not null,
  after_cut_off        timestamptz not null,
  estimated            boolean not null,
  egress_bytes         numeric not null,
  ingress_bytes        numeric not null,
  messages_out         numeric not null,
  messages_in          numeric not null,
  storage_byte_seconds numeric not null,
  connections_max      bigint not null,
  archive_byte_seconds numeric not null,
  rest_bytes           numeric not null,
  cross_region_bytes   numeric not null,
  write_bytes          numeric not null,
  protocol_bytes       numeric not null,
  primary key (org_id, starts_at, account_id, project_id, after_cut_off)
);
call tenant_table('usage_part');
