resource "penstock_subscription" "acme" {
  # A paid plan needs the profile first.
  organization = penstock_billing_profile.acme.organization
  plan         = "developer"
}
