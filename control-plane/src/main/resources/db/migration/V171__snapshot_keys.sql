-- The AES key of a snapshot's stored chunks, in hex. It keeps them from the account's NATS clients.
alter table stream_snapshot add column data_key text;
