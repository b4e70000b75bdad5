-- Flyway runs this in the transaction of each migration. A change of a member, invitation, project or account queues its
-- organisation by a deferred trigger, and PostgreSQL alters no table whose triggers are still to run. They therefore run
-- at once, and with a worker's access to the queue.
set constraints all immediate;
set local app.worker = 'on';
