-- Cards. Only the provider's ids and what a receipt shows are stored.
create table card_holder (
  org_id            text primary key references customer,
  provider_customer text,
  card_id           text unique,
  brand             text,
  last4             text,
  exp_month         integer,
  exp_year          integer,
  -- Set by a hard decline: the card is not charged again.
  blocked           boolean not null default false,
  -- Cards from entries up to this one are obsolete.
  entry_seq         bigint not null default 0,
  expiry_notice_at  timestamptz
);
create index card_holder_expiry on card_holder (expiry_notice_at) where expiry_notice_at is not null;
call tenant_table('card_holder');

-- A hosted page for entering a card. `next_at` is null once its outcome is known.
create table card_entry (
  seq        bigint generated always as identity primary key,
  org_id     text not null references customer,
  entry_id   text unique,
  created_at timestamptz not null,
  read_at    timestamptz,
  next_at    timestamptz,
  tries      integer not null default 0
);
create index card_entry_org on card_entry (org_id, seq);
create index card_entry_due on card_entry (next_at) where next_at is not null;
call tenant_table('card_entry');

-- Cards that the provider should forget.
create table card_removal (
  card_id text primary key,
  org_id  text not null references customer,
  next_at timestamptz not null,
  tries   integer not null default 0
);
call tenant_table('card_removal');

-- An open invoice of an organisation that pays by card. `next_at` is null when no further attempt is planned.
create table card_collection (
  invoice_id        text primary key,
  org_id            text not null references customer,
  first_declined_at timestamptz,
  next_at           timestamptz,
  tries             integer not null default 0
);
create index card_collection_org on card_collection (org_id);
create index card_collection_due on card_collection (next_at) where next_at is not null;
call tenant_table('card_collection');

-- One attempt to collect money, written before the provider is called.
create table payment (
  id                text primary key,
  org_id            text not null references customer,
  invoice_id        text,
  kind              text not null check (kind in ('AUTOMATIC', 'CUSTOMER', 'UPFRONT', 'BANK_TRANSFER')),
  state             text not null check (state in ('PENDING', 'REQUIRES_ACTION', 'SUCCEEDED', 'FAILED', 'RETURNED')),
  amount            bigint not null check (amount > 0),
  refunded          bigint not null check (refunded between 0 and amount),
  currency          text not null,
  description       text not null,
  provider_customer text,
  card_id           text,
  reference         text,
  action_url        text,
  failure_code      text,
  dispute_status    text,
  disputed_at       timestamptz,
  created_at        timestamptz not null,
  cancel_at         timestamptz not null,
  next_at           timestamptz,
  tries             integer not null default 0
);
create unique index payment_unresolved on payment (org_id, coalesce(invoice_id, ''))
  where state in ('PENDING', 'REQUIRES_ACTION') and kind <> 'BANK_TRANSFER';
create unique index payment_reference on payment (reference) where kind <> 'BANK_TRANSFER';
create index payment_org on payment (org_id, invoice_id);
create index payment_due on payment (next_at) where next_at is not null;
create index payment_disputed on payment (disputed_at) where disputed_at is not null;
call tenant_table('payment');

create table payment_refund (
  id           text primary key,
  org_id       text not null references customer,
  payment_id   text not null references payment,
  amount       bigint not null check (amount > 0),
  reference    text unique,
  failure_code text,
  failed_at    timestamptz,
  created_at   timestamptz not null,
  next_at      timestamptz,
  tries        integer not null default 0
);
create index payment_refund_due on payment_refund (next_at) where next_at is not null;
call tenant_table('payment_refund');

create table webhook_inbox (
  event_id    text primary key,
  subject     text not null,
  object_id   text not null,
  received_at timestamptz not null,
  next_at     timestamptz,
  tries       integer not null default 0
);
create index webhook_inbox_due on webhook_inbox (next_at) where next_at is not null;
call worker_table('webhook_inbox');

-- Idempotency keys of requests that move money, with the id of what each made.
create table request_key (
  org_id     text not null references customer,
  digest     bytea not null,
  result     text not null,
  created_at timestamptz not null,
  primary key (org_id, digest)
);
call tenant_table('request_key');

create table invoice_document (
  invoice_id text not null,
  format     text not null,
  org_id     text not null references customer,
  content    bytea not null,
  primary key (invoice_id, format)
);
revoke update, delete on invoice_document from ${app_role};
call tenant_table('invoice_document');

-- An organisation with unpaid invoices. `step` is null while none is overdue.
create table dunning_case (
  org_id       text primary key references customer,
  step         text check (step in ('PAST_DUE', 'RESTRICTED', 'SUSPENDED', 'PENDING_DELETION')),
  since        timestamptz,
  next_step    text,
  next_step_at timestamptz,
  reminded_at  timestamptz,
  next_at      timestamptz,
  tries        integer not null default 0
);
create index dunning_case_due on dunning_case (next_at) where next_at is not null;
call tenant_table('dunning_case');

-- A suspension by staff. Payment does not lift it.
create table suspension (
  org_id text primary key references customer,
  reason text not null check (reason in ('ABUSE', 'LEGAL', 'OTHER')),
  since  timestamptz not null
);
call tenant_table('suspension');

create table limit_override (
  org_id     text not null references customer,
  name       text not null,
  value      bigint not null check (value >= -1),
  expires_at timestamptz,
  note       text not null,
  primary key (org_id, name)
);
call tenant_table('limit_override');

-- What the control plane was last told. The row is computed again at `next_at`; before the first time it has no content.
create table entitlement (
  org_id      text primary key references customer,
  generation  bigint unique,
  state       text,
  content     text,
  plan_digest text,
  next_at     timestamptz,
  tries       integer not null default 0
);
create index entitlement_due on entitlement (next_at) where next_at is not null;
call tenant_table('entitlement');

-- One row. Its lock is held until commit, so generations become visible in ascending order.
create table entitlement_generation (value bigint not null);
insert into entitlement_generation values (0);
call worker_table('entitlement_generation');

create index customer_newest on customer (created_at, org_id);
