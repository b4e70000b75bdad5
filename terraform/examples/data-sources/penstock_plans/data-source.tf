data "penstock_plans" "in_euros" {
  currency = "EUR"
}
