import {
  to = penstock_auth_callout.example
  identity = {
    account = "acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  }
}
