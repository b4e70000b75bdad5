data "penstock_regions" "all" {}

output "regions" {
  value = data.penstock_regions.all.regions[*].name
}
