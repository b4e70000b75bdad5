-- The tags that went into a JWT; null for earlier ones.
alter table issuance add column tags text;

-- Marks the user that an edge site logs in as. It is deleted with its site.
alter table broker_user add column edge_site boolean not null default false;

create table edge_site (
  id           text not null primary key,
  org_id       text not null,
  account_id   text not null,
  user_id      text not null,
  name         text not null,
  domain       text not null,
  region       text,
  edge_streams text not null,
  version      bigint not null,
  created_at   timestamptz not null,
  updated_at   timestamptz not null,
  unique (org_id, id),
  unique (org_id, account_id, name),
  unique (org_id, account_id, domain),
  foreign key (org_id, account_id) references account (org_id, id),
  foreign key (org_id, user_id) references broker_user (org_id, id) on delete cascade
);
create index edge_site_user on edge_site (org_id, user_id);

-- The latest links of a site. An ended link without a reason vanished with its node.
create table edge_link (
  org_id     text not null,
  site_id    text not null,
  id         text not null,
  started_at timestamptz not null,
  ended_at   timestamptz,
  reason     text,
  primary key (org_id, site_id, id),
  foreign key (org_id, site_id) references edge_site (org_id, id) on delete cascade
);

alter table edge_site enable row level security;
alter table edge_site force row level security;
create policy edge_site_tenant on edge_site using (org_id = app_org()) with check (org_id = app_org());

alter table edge_link enable row level security;
alter table edge_link force row level security;
create policy edge_link_tenant on edge_link using (org_id = app_org()) with check (org_id = app_org());

grant select, insert, update, delete on edge_site, edge_link to ${app_role};
