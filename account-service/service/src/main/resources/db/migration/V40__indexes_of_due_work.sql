-- The rounds that look for unconfirmed claims and for keys to retire read only the rows that have work.
create index account_unsynced on account (account_id) where synced_revision <> revision;
create index signing_key_version_retiring on signing_key_version (state, retire_at) where retire_at is not null;
