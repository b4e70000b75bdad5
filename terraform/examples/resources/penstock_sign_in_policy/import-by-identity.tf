import {
  to = penstock_sign_in_policy.example
  identity = {
    organization = "org_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  }
}
