-- 'creds' or 'password'. Replicas of the previous release leave it out.
alter table issuance add column format text not null default 'creds';
