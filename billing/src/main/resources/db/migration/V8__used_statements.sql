-- Hashes of the statements that any process has accepted. They belong to no organisation, and are written before a
-- request has a transaction.
create table used_statement (
  id          text primary key,
  valid_until timestamptz not null
);
alter table used_statement enable row level security, force row level security;
create policy everyone on used_statement using (true);
