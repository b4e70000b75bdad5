resource "penstock_sso" "acme" {
  issuer    = "https://login.example.com"
  client_id = "penstock"

  # Take the secret from an ephemeral variable or resource, and raise the version when it changes.
  client_secret_wo         = "the client's secret"
  client_secret_wo_version = 1
}
