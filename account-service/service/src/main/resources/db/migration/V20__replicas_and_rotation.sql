-- The key store when penstock.keystore.store is `database`. A row is encrypted exactly as a file of the key folder,
-- and the key that opens it is never in the database.
create table sealed_key (
    owner varchar(64) collate "C" not null,
    name varchar(80) collate "C" not null,
    sealed bytea not null,
    primary key (owner, name)
);

-- The processes that serve from this database.
create table replica (
    id uuid primary key,
    host text not null,
    key_store text not null,
    -- ids of the wrapping keys that the process has, separated by commas, the preferred one first
    wrapping_keys text not null,
    started_at timestamptz not null,
    seen_at timestamptz not null
);

create table used_statement (
    id text primary key,
    valid_until timestamptz not null
);

-- Token buckets of the issuing limits. A bucket is full again at `full_at`, in Unix microseconds.
create table issue_bucket (
    name text primary key,
    full_at bigint not null
);

alter table operator
    -- the key store's version of each of the three signing keys
    add column signing_key_versions text not null default '1,2,3',
    -- the key that was active before the last switch, until it is retired
    add column previous_signing_key integer check (previous_signing_key between 1 and 3);

-- The operator's key that signed `jwt`; null for a token of an earlier release.
alter table account add column signed_by varchar(56);
