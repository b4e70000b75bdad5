import {
  to = penstock_schema_bindings.example
  identity = {
    account = "acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
    stream  = "ORDERS"
  }
}
