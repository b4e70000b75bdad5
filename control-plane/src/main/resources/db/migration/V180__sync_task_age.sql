-- Since when the account has waited. Retries and further changes move due_at, but not this.
alter table sync_task add column queued_at timestamptz not null default now();
