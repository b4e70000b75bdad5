resource "penstock_notification_channel" "on_call" {
  name  = "on-call"
  type  = "email"
  email = "oncall@example.com"
}

resource "penstock_notification_channel" "pager" {
  name           = "pager"
  type           = "webhook"
  url            = "https://example.com/alerts"
  store_in_state = true
}
