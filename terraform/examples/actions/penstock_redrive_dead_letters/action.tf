action "penstock_redrive_dead_letters" "billing_worker" {
  config {
    account  = penstock_account.orders.id
    stream   = penstock_stream.orders.name
    consumer = penstock_consumer.billing_worker.name
    rate     = 100
  }
}
