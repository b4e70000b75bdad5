-- A person's set-up row is used again for each organisation that they start; this counts them.
alter table bootstrap add column organizations integer not null default 1;

-- Names the exporter to the target. Earlier shares were made on the promise that only the key is shown, and stay without it.
alter table share add column exporter_name text;
