resource "penstock_alert_rule" "losses" {
  account  = penstock_account.orders.id
  name     = "losses"
  findings = ["dropping_unread", "refused_publishes"]
  channels = [penstock_notification_channel.pager.id]
}

resource "penstock_alert_rule" "storage" {
  account           = penstock_account.orders.id
  name              = "storage"
  metric            = "storage_bytes"
  threshold_percent = 80
  duration          = "10m"
  channels          = [penstock_notification_channel.on_call.id]
}
