resource "penstock_schema" "orders" {
  account       = penstock_account.orders.id
  name          = "orders-value"
  type          = "AVRO"
  compatibility = "BACKWARD"

  schema = jsonencode({
    type   = "record"
    name   = "Order"
    fields = [{ name = "id", type = "long" }]
  })
}
