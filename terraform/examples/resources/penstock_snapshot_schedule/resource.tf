# Every night at 03:00 UTC, kept for a week.
resource "penstock_snapshot_schedule" "orders" {
  account  = penstock_account.orders.id
  stream   = penstock_stream.orders.name
  every    = "24h"
  start_at = "2026-01-01T03:00:00Z"
  keep     = 7
}
