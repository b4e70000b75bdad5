import {
  to = penstock_budget.example
  identity = {
    organization = "org_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
    id           = "bud_7c9e6679742540de944be07fc1f90ae7"
  }
}
