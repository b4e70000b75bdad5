-- The database_life() in which the last id was given out. While it is null, the account's created_in_life stands for it.
alter table schema_registry add column counted_in_life text;
