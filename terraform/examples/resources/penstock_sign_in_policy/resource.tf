resource "penstock_sign_in_policy" "acme" {
  require_sso           = true
  require_second_factor = false

  # The provider has to be set before it is required, and cannot be removed while it is.
  depends_on = [penstock_sso.acme]
}
