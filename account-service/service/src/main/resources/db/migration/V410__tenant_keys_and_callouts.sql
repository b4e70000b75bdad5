-- A tenant-held key has no row in signing_key_version, so release 0.3.0 neither lists nor rotates it.
alter table signing_key_group
    add column tenant_key varchar(56),
    add column tenant_key_removed boolean not null default false,
    add column unscoped boolean not null default false;

create table auth_callout (
    account_id varchar(64) primary key references account,
    service_user_id varchar(64) not null,
    xkey varchar(56) not null,
    target_account_ids text not null,
    sentinel_jwt text not null
);

alter table account add column identities_revision bigint;
create index account_signed_without_identities on account (account_id) where identities_revision <> signed_revision;
