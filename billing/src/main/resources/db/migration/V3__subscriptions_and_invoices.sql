create function refuse_change() returns trigger language plpgsql as $$
begin
  raise exception 'rows of % cannot be changed or deleted', tg_table_name;
end $$;

-- The terms of each plan version that has had a subscriber. They are the catalogue's and belong to no organisation.
create table sold_plan_version (
  plan_key text not null,
  version  integer not null,
  currency text not null,
  terms    text[] not null,
  primary key (plan_key, version, currency)
);
call shared_table('sold_plan_version');
create policy sellers on sold_plan_version for insert with check ((select app_org()) is not null);
create trigger immutable before update or delete on sold_plan_version for each row execute function refuse_change();

create table subscription (
  org_id            text primary key references customer,
  revision          bigint not null,
  plan_key          text not null,
  plan_version      integer not null,
  trial_ends_at     timestamptz,
  trial_used        boolean not null,
  scheduled_plan    text,
  scheduled_version integer,
  scheduled_at      timestamptz,
  scheduled_forced  boolean not null,
  retry_at          timestamptz,
  move_version      integer,
  move_at           timestamptz,
  due_at            timestamptz,
  open_month        timestamptz not null,
  usage_cut_off     timestamptz
);
create index subscription_due on subscription (due_at) where due_at is not null;
create index subscription_open_month on subscription (open_month);
create index subscription_plan on subscription (plan_key, plan_version);
call tenant_table('subscription');

-- A phase ends where the next one starts, so phases can neither overlap nor leave a gap.
create table subscription_phase (
  org_id       text not null references customer,
  number       integer not null,
  plan_key     text not null,
  plan_version integer not null,
  trial        boolean not null,
  starts_at    timestamptz not null,
  primary key (org_id, number)
);
call tenant_table('subscription_phase');
create trigger immutable before update or delete on subscription_phase for each row execute function refuse_change();

create table accrual_change (
  org_id    text not null references customer,
  position  bigint generated always as identity,
  accrual   text not null check (accrual in ('FULL', 'STORAGE_ONLY', 'NONE')),
  starts_at timestamptz not null,
  primary key (org_id, position)
);
call tenant_table('accrual_change');

create table invoice_counter (
  kind        text primary key,
  last_number bigint not null
);
call worker_table('invoice_counter');
create policy issuers on invoice_counter using ((select app_org()) is not null);

create table invoice (
  id                   text primary key,
  position             bigint generated always as identity,
  org_id               text not null references customer,
  number               text not null unique,
  kind                 text not null check (kind in ('INVOICE', 'CREDIT_NOTE')),
  monthly              boolean not null,
  currency             text not null,
  period_start         timestamptz not null,
  period_end           timestamptz not null,
  issued_at            timestamptz not null,
  due_at               timestamptz,
  line_count           integer not null check (line_count > 0),
  subtotal             bigint not null,
  tax                  bigint not null,
  tax_rate             numeric not null,
  tax_note             text,
  credits_applied      bigint not null,
  total                bigint not null check (total = subtotal + tax - credits_applied),
  corrects             text references invoice,
  seller               jsonb not null,
  customer             jsonb not null,
  po_number            text,
  payment_instructions text,
  usage_cut_off        timestamptz,
  status               text not null check (status in ('OPEN', 'PAID', 'VOID')),
  paid_at              timestamptz,
  amount_paid          bigint not null check (amount_paid between 0 and greatest(total, 0)),
  amount_refunded      bigint not null check (amount_refunded between 0 and amount_paid),
  void_note            text,
  amount_due           bigint generated always as (case when status = 'OPEN' then total - amount_paid else 0 end) stored
);
create index invoice_org on invoice (org_id, position);
create index invoice_open_org on invoice (org_id) where status = 'OPEN';
create index invoice_open_due on invoice (due_at) where status = 'OPEN';
create unique index invoice_once_a_month on invoice (org_id, period_start) where monthly;
call tenant_table('invoice');

create function refuse_invoice_change() returns trigger language plpgsql as $$
declare
  payment constant text[] := '{status, paid_at, amount_paid, amount_refunded, amount_due, void_note}';
begin
  if to_jsonb(new) - payment <> to_jsonb(old) - payment
     or old.status = 'VOID' or (old.status = 'PAID' and new.status = 'OPEN')
     or new.amount_paid < old.amount_paid or new.amount_refunded < old.amount_refunded then
    raise exception 'invoice % is issued and cannot be changed', old.number;
  end if;
  return new;
end $$;
create trigger immutable before update on invoice for each row execute function refuse_invoice_change();
create trigger permanent before delete on invoice for each row execute function refuse_change();

-- (phase, billed_month, meter) names what a line bills; a null meter is the fee. Sums over it give what has been billed.
create table invoice_line (
  id             text primary key,
  invoice_id     text not null references invoice,
  org_id         text not null references customer,
  position       integer not null,
  kind           text not null,
  description    text not null,
  period_start   timestamptz,
  period_end     timestamptz,
  quantity       numeric,
  unit           text,
  included       numeric,
  unit_price     numeric,
  amount         bigint not null,
  tax            bigint not null,
  phase          integer,
  billed_month   timestamptz,
  meter          text,
  billed_seconds bigint not null,
  rated_amount   bigint not null,
  windows        bigint[] not null,
  unique (invoice_id, position)
);
create index invoice_line_billed on invoice_line (org_id, billed_month);
call tenant_table('invoice_line');
create trigger immutable before update or delete on invoice_line for each row execute function refuse_change();

-- Checked at commit. It also refuses a line that is added to an invoice later.
create function check_invoice_lines() returns trigger language plpgsql as $$
declare
  checked constant text := to_jsonb(new) ->> tg_argv[0];
begin
  if not exists (
      select from invoice i,
        (select count(*) as lines, sum(amount) as amount, sum(tax) as tax from invoice_line where invoice_id = checked) l
      where i.id = checked and (i.line_count, i.subtotal, i.tax) = (l.lines, l.amount, l.tax)) then
    raise exception 'the lines of invoice % do not add up to it', checked;
  end if;
  return null;
end $$;
create constraint trigger adds_up after insert on invoice deferrable initially deferred
  for each row execute function check_invoice_lines('id');
create constraint trigger adds_up after insert on invoice_line deferrable initially deferred
  for each row execute function check_invoice_lines('invoice_id');

create table credit (
  id          text primary key,
  position    bigint generated always as identity,
  org_id      text not null references customer,
  state       text not null check (state in ('GRANTED', 'PENDING_APPROVAL')),
  currency    text not null,
  amount      bigint not null check (amount > 0),
  remaining   bigint not null check (remaining between 0 and amount),
  reason      text not null,
  expires_at  timestamptz,
  created_at  timestamptz not null,
  granted_by  text,
  approved_by text check (approved_by <> granted_by)
);
create index credit_org on credit (org_id, position);
create index credit_expiry on credit (expires_at) where remaining > 0;
call tenant_table('credit');

create table credit_use (
  invoice_id text not null references invoice,
  credit_id  text not null references credit,
  org_id     text not null references customer,
  amount     bigint not null check (amount > 0),
  primary key (invoice_id, credit_id)
);
call tenant_table('credit_use');

-- Debits are positive, credits negative. `source` is the id of an invoice or a credit.
create table ledger_entry (
  posting_id text not null,
  account    text not null,
  org_id     text not null references customer,
  currency   text not null,
  amount     bigint not null check (amount <> 0),
  source     text not null,
  memo       text not null,
  posted_at  timestamptz not null,
  primary key (posting_id, account)
);
create index ledger_entry_balance on ledger_entry (org_id, account);
call tenant_table('ledger_entry');
create trigger immutable before update or delete on ledger_entry for each row execute function refuse_change();

create function check_posting() returns trigger language plpgsql as $$
begin
  if exists (select from ledger_entry where posting_id = new.posting_id group by org_id, currency having sum(amount) <> 0) then
    raise exception 'ledger posting % does not balance', new.posting_id;
  end if;
  return null;
end $$;
create constraint trigger balanced after insert on ledger_entry deferrable initially deferred
  for each row execute function check_posting();
