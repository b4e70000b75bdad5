# terraform apply -invoke=action.penstock_snapshot_stream.orders
action "penstock_snapshot_stream" "orders" {
  config {
    account     = penstock_account.orders.id
    stream      = "ORDERS"
    description = "Before the migration"
  }
}
