resource "penstock_budget" "monthly" {
  name       = "monthly"
  amount     = "250 USD"
  thresholds = [50, 80, 100]
  action     = "block_growth"
  recipients = ["finance@example.com"]
}
