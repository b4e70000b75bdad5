alter table budget drop constraint budget_action_check;
alter table budget add constraint budget_action_check
  check (action in ('ALERT', 'THROTTLE', 'BLOCK_GROWTH', 'STOP_PUBLISH', 'STOP_ALL'));
