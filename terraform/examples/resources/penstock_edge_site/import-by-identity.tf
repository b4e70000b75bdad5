import {
  to = penstock_edge_site.example
  identity = {
    id = "edge_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  }
}
