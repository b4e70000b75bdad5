package cases

var edgeSite = Case{Name: "edge_site", First: `resource "penstock_edge_site" "x" {
  account = penstock_account.a.id
  name    = "Köln \"Süd\""
}`, Second: `resource "penstock_edge_site" "x" {
  account      = penstock_account.a.id
  name         = "Cologne"
  edge_streams = [{ name = "TILL", subjects = ["till.>", "stock.*"] }]
}`}
