import {
  to = penstock_notification_channel.example
  identity = {
    organization = "org_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
    id           = "chan_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  }
}
