resource "penstock_mqtt_settings" "orders" {
  account         = penstock_account.orders.id
  queue_max_bytes = "64MiB"
  queue_discard   = "new"
}
