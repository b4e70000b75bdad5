data "penstock_usage" "egress" {
  meter    = "egress_bytes"
  group_by = "project"
}
