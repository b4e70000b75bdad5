resource "penstock_stream_share" "orders" {
  account        = penstock_account.orders.id
  stream         = penstock_stream.orders.name
  target_account = penstock_account.billing.id
}

resource "penstock_stream" "orders_copy" {
  account = penstock_account.billing.id
  name    = "ORDERS"
  mirror = {
    name     = penstock_stream_share.orders.stream
    external = penstock_stream_share.orders.external
  }
}
