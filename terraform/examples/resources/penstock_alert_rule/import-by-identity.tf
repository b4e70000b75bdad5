import {
  to = penstock_alert_rule.example
  identity = {
    id = "rule_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  }
}
