-- The public_key of a tenant-held group comes from the tenant, who keeps its seed.
alter table signing_key_group add column tenant_held boolean not null default false;
alter table signing_key_group add column unscoped boolean not null default false;

create table auth_callout (
  account_id         text not null primary key,
  org_id             text not null,
  -- Null once the callout is deleted. The row stays so that the reconciler can repeat the deletion.
  service_user_id    text,
  xkey               text,
  target_account_ids text[] not null,
  -- The account's generation in which the row last changed.
  generation         bigint not null,
  created_at         timestamptz not null,
  updated_at         timestamptz not null,
  foreign key (org_id, account_id) references account (org_id, id) on delete cascade
);

alter table auth_callout enable row level security;
alter table auth_callout force row level security;
create policy auth_callout_tenant on auth_callout using (org_id = app_org()) with check (org_id = app_org());

grant select, insert, update, delete on auth_callout to ${app_role};
