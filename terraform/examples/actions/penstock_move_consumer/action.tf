# terraform apply -invoke=action.penstock_move_consumer.replay
action "penstock_move_consumer" "replay" {
  config {
    account  = penstock_account.orders.id
    stream   = penstock_stream.orders.name
    consumer = penstock_consumer.billing_worker.name
    time     = timeadd(plantimestamp(), "-1h")
  }
}
