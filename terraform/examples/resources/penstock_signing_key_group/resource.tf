resource "penstock_signing_key_group" "services" {
  account = penstock_account.orders.id
  name    = "services"
  scope = {
    presets = [
      { kind = "publish", subjects = ["orders.>"] },
      { kind = "consume", stream = "ORDERS", consumer = "billing" },
    ]
    publish = { deny = ["orders.internal.>"] }
  }
}
