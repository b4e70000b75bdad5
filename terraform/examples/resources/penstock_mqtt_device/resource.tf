resource "penstock_mqtt_device" "press" {
  account        = penstock_account.orders.id
  name           = "press-7"
  publish        = ["plant/press-7/#"]
  subscribe      = ["commands/press-7/#"]
  store_in_state = true
}

output "press_password" {
  value     = penstock_mqtt_device.press.short_password
  sensitive = true
}
