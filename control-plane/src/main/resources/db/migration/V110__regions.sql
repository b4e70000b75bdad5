-- An account without a home region is at home in the default region. The other regions are separated by commas.
alter table account add column home_region text;
alter table account add column other_regions text not null default '';
