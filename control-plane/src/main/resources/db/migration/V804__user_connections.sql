-- The connections that each user of the group may have. Null and -1 are unlimited.
alter table signing_key_group add column user_connections bigint;
