-- What the nodes hold about each credential of an MQTT device. Times are Unix seconds.
create table device_record (
    record_key varchar(56) primary key,
    issuance_id varchar(64) not null references issuance on delete cascade,
    account_id varchar(64) not null,
    user_id varchar(64) not null,
    -- SHA-256 of the short password; empty without one.
    password_hash text not null,
    -- The credential's tags with the device's current topics, joined by commas.
    tags text not null,
    -- The control plane's version of these topics; -1 for those of the JWT.
    topics_version bigint not null default -1,
    expires_at bigint not null,
    -- Null when the record has to be signed again.
    jwt text,
    jwt_hash text,
    jwt_iat bigint not null default 0,
    signed_by varchar(56),
    -- The operator key of the last JWT that every region confirmed.
    confirmed_under varchar(56),
    -- When to push it; null once the nodes have it.
    due_at bigint
);
create index device_record_user on device_record (account_id, user_id);
create index device_record_due on device_record (due_at) where due_at is not null;
create index device_record_expiry on device_record (expires_at);
create index issuance_user on issuance (account_id, user_id);
