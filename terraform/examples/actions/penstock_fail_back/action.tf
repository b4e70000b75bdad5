# terraform apply -invoke=action.penstock_fail_back.orders
action "penstock_fail_back" "orders" {
  config {
    account = penstock_account.orders.id
    stream  = "ORDERS"
  }
}
