package cases

const scheduledBucket = `resource "penstock_kv_bucket" "b" {
  account = penstock_account.a.id
  name    = "settings"
}
`

var snapshotSchedule = Case{Name: "snapshot_schedule", First: scheduledBucket + `resource "penstock_snapshot_schedule" "x" {
  account = penstock_account.a.id
  stream  = penstock_kv_bucket.b.stream_name
  every   = "24h"
  keep    = 7
}`, Second: scheduledBucket + `resource "penstock_snapshot_schedule" "x" {
  account           = penstock_account.a.id
  stream            = penstock_kv_bucket.b.stream_name
  every             = "168h"
  keep              = 4
  include_consumers = true
}`}
