package cases

// No rule sends to the webhook, so nothing connects to its address.
var notificationChannel = Case{Name: "notification_channel", First: `resource "penstock_notification_channel" "x" {
  name = "hook-SUFFIX"
  type = "webhook"
  url  = "http://127.0.0.2:9000/first"
}`, Second: `resource "penstock_notification_channel" "x" {
  name           = "pager-SUFFIX"
  type           = "webhook"
  url            = "http://127.0.0.2:9000/second"
  enabled        = false
  store_in_state = true
}`, Ignore: []string{"secret", "store_in_state"}}

const silentChannel = `resource "penstock_notification_channel" "c" {
  name    = "off-SUFFIX"
  type    = "webhook"
  url     = "http://127.0.0.2:9000/off"
  enabled = false
}
`

var alertRule = Case{Name: "alert_rule", First: silentChannel + `resource "penstock_alert_rule" "x" {
  account  = penstock_account.a.id
  name     = "losses"
  findings = ["refused_publishes", "dropping_unread"]
}`, Second: silentChannel + `resource "penstock_alert_rule" "x" {
  account           = penstock_account.a.id
  name              = "nearly-full"
  metric            = "stream_bytes"
  stream            = "ORDERS"
  threshold_percent = 80
  duration          = "5m"
  channels          = [penstock_notification_channel.c.id]
}`}
