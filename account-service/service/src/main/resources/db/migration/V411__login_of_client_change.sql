-- It is not part of the event's JSON, because release 0.3.0 refuses unknown fields there.
alter table client_change add column login varchar(16);
