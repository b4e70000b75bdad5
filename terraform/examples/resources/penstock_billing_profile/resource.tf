resource "penstock_billing_profile" "acme" {
  legal_name    = "Acme GmbH"
  address_line1 = "Hauptstraße 1"
  postal_code   = "10115"
  city          = "Berlin"
  country       = "DE"
  tax_id        = "DE123456789"
  emails        = ["invoices@example.com"]
}
