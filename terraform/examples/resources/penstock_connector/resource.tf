variable "kafka_password" {
  type      = string
  ephemeral = true
}

resource "penstock_connector" "orders" {
  account = penstock_account.orders.id
  name    = "to-kafka"
  type    = "kafka_out"
  stream  = penstock_stream.orders.name

  kafka = {
    bootstrap_servers = ["kafka.example.com:9092"]
    topic             = "orders"
    username          = "penstock"
    key               = "token:2"
  }
  password_wo        = var.kafka_password
  secrets_wo_version = 1
}
