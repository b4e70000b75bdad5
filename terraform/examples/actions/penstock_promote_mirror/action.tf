# terraform apply -invoke=action.penstock_promote_mirror.orders
action "penstock_promote_mirror" "orders" {
  config {
    account = penstock_account.orders.id
    stream  = "ORDERS_WEST"
  }
}
