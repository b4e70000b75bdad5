# terraform apply -invoke=action.penstock_restore_snapshot.orders
action "penstock_restore_snapshot" "orders" {
  config {
    account   = penstock_account.orders.id
    newest_of = "ORDERS"
    name      = "ORDERS_RESTORED"
  }
}
