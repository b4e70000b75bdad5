-- When a stream was last created or restored in the account, to the hour. The next release drops nothing.
alter table account add column stream_opened_at timestamptz;
