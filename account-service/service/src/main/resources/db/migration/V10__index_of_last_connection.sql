-- The control plane asks every few seconds which accounts had a connection lately.
create index issuance_last_connected on issuance (last_connected) where last_connected is not null;
