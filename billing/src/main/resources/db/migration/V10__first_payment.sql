-- Present and former owners of an organisation that has had a paid plan and has paid no invoice yet.
-- `mailbox` is the SHA-256 of the canonical address.
create table unpaid_owner (
  org_id  text not null references customer,
  mailbox bytea not null,
  primary key (org_id, mailbox)
);
create index unpaid_owner_mailbox on unpaid_owner (mailbox);
call tenant_table('unpaid_owner');

alter table payment
  add column plan_key text,
  add column dispute_refundable boolean;

alter table credit add column prepaid boolean not null default false;
