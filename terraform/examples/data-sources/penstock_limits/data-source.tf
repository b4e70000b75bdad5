data "penstock_limits" "own" {}

output "storage_left" {
  value = one([for limit in data.penstock_limits.own.limits : limit.remaining if limit.name == "storage_bytes"])
}
