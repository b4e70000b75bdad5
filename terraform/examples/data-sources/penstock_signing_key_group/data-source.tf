data "penstock_signing_key_group" "customers" {
  account = penstock_account.orders.id
  name    = "customers"
}
