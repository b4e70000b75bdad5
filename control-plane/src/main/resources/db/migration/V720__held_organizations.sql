-- Workers find the held organisations, to put holds that 0.6.0 placed into the claims. The next release drops this policy.
create policy organization_held on organization for select using (app_worker() and held_since is not null);
