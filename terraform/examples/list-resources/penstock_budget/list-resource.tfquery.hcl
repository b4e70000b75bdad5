list "penstock_budget" "all" {
  provider = penstock
}
