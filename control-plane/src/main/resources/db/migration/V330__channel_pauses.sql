-- No notice is sent to the channel before this time: Slack takes one a second, and a receiver may ask for a pause.
alter table notification_channel add column paused_until timestamptz;
