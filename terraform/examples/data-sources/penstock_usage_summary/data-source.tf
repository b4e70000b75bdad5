data "penstock_usage_summary" "this_month" {}
