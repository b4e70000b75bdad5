package cases

var mqttDevice = Case{Name: "mqtt_device", Ignore: []string{"password", "short_password", "store_in_state", "issued_at", "expires_at"}, First: `resource "penstock_mqtt_device" "x" {
  account = penstock_account.a.id
  name    = "press-7"
  publish = ["plant/press-7/#", "/v1.2/+/state"]
}`, Second: `resource "penstock_mqtt_device" "x" {
  account        = penstock_account.a.id
  name           = "press-7"
  publish        = ["plant/press-7/#", "/v1.2/+/state"]
  subscribe      = ["commands/press-7"]
  store_in_state = true
}
resource "penstock_mqtt_settings" "x" {
  account         = penstock_account.a.id
  queue_max_bytes = "16MiB"
}`}
