-- What NATS clients changed in JetStream, kept until the control plane has written it to the tenant's audit log.
create table client_change (
  seq        bigint generated always as identity primary key,
  event_id   varchar(128) not null unique,
  account_id varchar(128) not null,
  event      text not null
);
create index client_change_account on client_change (account_id);
