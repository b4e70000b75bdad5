-- After a failover, "stream" is the promoted mirror and the definition keeps the name that the tenant gave.
-- The worker uses the stream's first name, because the broker's acknowledgements carry that one. Null: as in the definition.
alter table connector add column first_stream text;
