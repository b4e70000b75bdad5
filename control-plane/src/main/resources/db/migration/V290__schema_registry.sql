create table schema_registry (
  account_id text not null primary key,
  org_id     text not null,
  next_id    bigint not null default 1,
  -- Counts the changes of versions, settings and bindings.
  revision   bigint not null default 0,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);

create table schema_text (
  account_id text not null,
  id         integer not null,
  org_id     text not null,
  -- Of type, content and references. An import can give equal schemas different ids.
  hash       text not null,
  type       text not null,
  -- The normalised form, which the nodes get.
  content    text not null,
  -- The form that the API returns.
  shown      text not null,
  primary key (account_id, id),
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index schema_text_hash on schema_text (account_id, hash);

create table schema_version (
  account_id text not null,
  name       text collate "C" not null,
  version    integer not null,
  org_id     text not null,
  schema_id  integer not null,
  deleted    boolean not null default false,
  -- The registry's revision that added it.
  revision   bigint not null,
  created_at timestamptz not null,
  primary key (account_id, name, version),
  foreign key (account_id, schema_id) references schema_text on delete cascade
);
create index schema_version_schema on schema_version (account_id, schema_id);

create table schema_reference (
  account_id     text not null,
  schema_id      integer not null,
  position       integer not null,
  org_id         text not null,
  name           text not null,
  target_name    text collate "C" not null,
  target_version integer not null,
  target_id      integer not null,
  primary key (account_id, schema_id, position),
  foreign key (account_id, schema_id) references schema_text on delete cascade
);
create index schema_reference_target on schema_reference (account_id, target_name, target_version);

-- The row with the empty name holds the account's settings. A null column is inherited.
create table schema_setting (
  account_id    text not null,
  name          text collate "C" not null,
  org_id        text not null,
  compatibility text,
  policy        text,
  mode          text,
  primary key (account_id, name),
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);

-- BindingEntity describes the columns.
create table schema_binding (
  id               text not null primary key,
  org_id           text not null,
  account_id       text not null,
  stream           text not null,
  bindings         text not null,
  names            text[] not null,
  origin           text,
  standby          boolean not null,
  state            text not null,
  reason           text,
  wanted_revision  bigint not null,
  applied_revision bigint not null,
  generation       bigint not null,
  stream_created   text,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);
create index schema_binding_account on schema_binding (account_id);

do $$
declare
  t text;
begin
  foreach t in array array['schema_registry', 'schema_text', 'schema_version', 'schema_reference', 'schema_setting', 'schema_binding'] loop
    execute format('alter table %I enable row level security', t);
    execute format('alter table %I force row level security', t);
    execute format('create policy %I on %I using (org_id = app_org()) with check (org_id = app_org())', t || '_tenant', t);
  end loop;
end $$;

grant select, insert, update, delete
  on schema_registry, schema_text, schema_version, schema_reference, schema_setting, schema_binding to ${app_role};

-- Run after a restore of this database. Serializers and stored messages may hold ids that are newer than the backup.
create function skip_schema_ids() returns void language sql as $$
  insert into control_plane.schema_registry as r (account_id, org_id, next_id)
    select id, org_id, 100001 from control_plane.account
    on conflict (account_id) do update set next_id = r.next_id + 100000, revision = r.revision + 1
$$;
