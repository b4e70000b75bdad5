action "penstock_accept_stream_offer" "partner" {
  config {
    account      = penstock_account.orders.id
    stream_share = "sshr_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  }
}
