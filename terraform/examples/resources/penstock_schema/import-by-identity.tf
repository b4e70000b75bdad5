import {
  to = penstock_schema.example
  identity = {
    account = "acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
    name    = "orders-value"
  }
}
