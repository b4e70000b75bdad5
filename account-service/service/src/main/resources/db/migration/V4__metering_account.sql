-- The account that holds the nodes' usage stream. The service fills both columns at its next start.
alter table operator
    add column metering_account_public_key varchar(56),
    add column metering_account_jwt text;
