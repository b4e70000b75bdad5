resource "penstock_schema_bindings" "orders" {
  account = penstock_account.orders.id
  stream  = penstock_stream.orders.name

  bindings = [{
    filter  = "orders.*.created"
    schema  = penstock_schema.orders.name
    framing = "confluent"
  }]
}
