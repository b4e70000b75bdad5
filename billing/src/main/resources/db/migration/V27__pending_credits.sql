-- For the staff's list of what waits for approval.
create index credit_pending on credit (position) where state = 'PENDING_APPROVAL';
