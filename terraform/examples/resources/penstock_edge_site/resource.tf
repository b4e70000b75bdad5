resource "penstock_edge_site" "cologne" {
  account      = penstock_account.orders.id
  name         = "cologne"
  edge_streams = [{ name = "TILL", subjects = ["till.>"] }]
}

# The seed of this key is made at the site and stays there.
resource "penstock_credential" "cologne" {
  user       = penstock_edge_site.cologne.user
  public_key = "UDWDS6CYZDNKSSZ5XUV3IX7KTH66E5AG7MWCK6DETQSCOECYIE4VCRYJ"
}

resource "penstock_stream" "sales" {
  account = penstock_account.orders.id
  name    = "SALES"
  sources = [{ name = "TILL", external = { api = penstock_edge_site.cologne.api_prefix } }]
}

output "cologne_configuration" {
  value = penstock_edge_site.cologne.configuration
}
