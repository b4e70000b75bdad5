list "penstock_notification_channel" "all" {
  provider = penstock
}
