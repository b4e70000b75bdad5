-- Which worker may fetch a connector's secrets. A connector has one row for running and one for connection tests.
create table connector_lease (
    id text primary key,
    account_id text not null,
    worker text,
    epoch bigint not null,
    -- JSON of the lease. Its secrets are sealed.
    document text not null,
    -- The connector's NATS user, from its first grant on.
    user_public_key text,
    sealed_seed text,
    -- Unix second of the newest token; null once it is revoked.
    issued_at bigint,
    used_at timestamptz not null
);
create index connector_lease_account on connector_lease (account_id);
create index connector_lease_used on connector_lease (used_at);
