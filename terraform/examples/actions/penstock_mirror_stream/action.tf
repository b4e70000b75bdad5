action "penstock_mirror_stream" "orders" {
  config {
    account  = penstock_account.orders.id
    stream   = "ORDERS"
    region   = "west"
    failover = true
  }
}
