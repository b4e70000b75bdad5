# A tenant with objects in all three services. Nothing in the broker expires for a hundred years.
terraform {
  required_providers {
    penstock = {
      source = "penstock/penstock"
    }
  }
}

resource "penstock_project" "p" {
  name        = "shop"
  description = "a \"quoted\" $${text}\nof two lines"
}
resource "penstock_account" "a" {
  project = penstock_project.p.id
  name    = "orders"
  limits = {
    connections = 500
    payload     = "2MiB"
    jetstream   = { storage = "50GiB", streams = 20, max_ack_pending = 2000 }
  }
  default_permissions = { publish = { deny = ["secret.>"] } }
  mappings            = [{ subject = "old.*", destinations = [{ subject = "new.$1", weight = 40 }, { subject = "newer.$1", weight = 60 }] }]
}
resource "penstock_account" "b" {
  project = penstock_project.p.id
  name    = "billing"
}
resource "penstock_signing_key_group" "g" {
  account     = penstock_account.a.id
  name        = "services"
  description = "all services"
  scope = {
    publish          = { allow = ["orders.>", "$JS.API.>"], deny = ["orders.x"] }
    subscribe        = { allow = ["_INBOX.>"] }
    responses        = { max = 3, ttl = "90s" }
    subscriptions    = 50
    payload          = "1MiB"
    connection_types = ["STANDARD", "WEBSOCKET"]
    source_cidrs     = ["10.0.0.0/8"]
  }
}
resource "penstock_signing_key_group" "plain" {
  account = penstock_account.a.id
  name    = "plain"
}
resource "penstock_user" "u" {
  signing_key_group = penstock_signing_key_group.g.id
  name              = "billing-svc"
  jwt_ttl           = "36h"
  tags              = ["team:red", "env:test"]
}
resource "penstock_user" "app" {
  signing_key_group = penstock_signing_key_group.plain.id
  name              = "app"
}
resource "penstock_credential" "c" {
  user           = penstock_user.app.id
  store_in_state = true
  keepers        = {}
}
resource "penstock_user_revocation" "r" {
  account    = penstock_account.b.id
  public_key = "*"
  reason     = "laptop lost"
}
resource "penstock_stream" "s" {
  account              = penstock_account.a.id
  name                 = "ORDERS"
  subjects             = ["orders.>", "bills.>"]
  description          = "orders"
  max_age              = "36500d"
  max_bytes            = "2GiB"
  max_msgs_per_subject = 10
  max_msg_size         = 4096
  discard              = "new"
  duplicate_window     = "90s"
  compression          = "s2"
  allow_direct         = true
  allow_rollup_hdrs    = true
  deny_delete          = true
  metadata             = { team = "red" }
  subject_transform    = { src = "bills.old.>", dest = "bills.new.>" }
  republish            = { src = "bills.>", dest = "seen.>", headers_only = true }
  consumer_limits      = { max_ack_pending = 50 }
}
resource "penstock_stream" "plain" {
  account = penstock_account.a.id
  name    = "plain"

  num_replicas        = 1
  deletion_protection = true
}
resource "penstock_consumer" "pull" {
  account         = penstock_account.a.id
  stream          = penstock_stream.s.name
  name            = "worker"
  max_deliver     = 5
  backoff         = ["1m", "2m"]
  filter_subjects = ["bills.a", "bills.b"]
  max_ack_pending = 20
  max_waiting     = 32
  max_batch       = 100
  metadata        = { owner = "red" }
}
resource "penstock_consumer" "push" {
  account         = penstock_account.a.id
  stream          = penstock_stream.plain.name
  name            = "pushed"
  ack_policy      = "none"
  deliver_subject = "push.here"
  deliver_group   = "workers"
  deliver_policy  = "by_start_sequence"
  opt_start_seq   = 3
}
resource "penstock_kv_bucket" "k" {
  account        = penstock_account.a.id
  name           = "settings"
  description    = "settings"
  history        = 5
  ttl            = "36500d"
  max_value_size = "1MiB"
  max_bytes      = "10MiB"
  force_destroy  = true
}
resource "penstock_kv_entry" "e" {
  account = penstock_account.a.id
  bucket  = penstock_kv_bucket.k.name
  key     = "limits/a.b"
  value   = "{\"most\": 3}\n"
}
resource "penstock_object_bucket" "o" {
  account     = penstock_account.a.id
  name        = "files"
  description = "invoices"
  max_bytes   = "10GiB"
  ttl         = "36500d"
}
resource "penstock_export" "e" {
  account        = penstock_account.a.id
  name           = "events"
  subject        = "orders.*.created"
  type           = "stream"
  description    = "new orders"
  token_required = true
  advertise      = true
}
resource "penstock_export" "open" {
  account        = penstock_account.a.id
  name           = "ask"
  subject        = "ask.>"
  type           = "service"
  response_type  = "singleton"
  token_required = false
}
resource "penstock_share" "s" {
  export         = penstock_export.e.id
  target_account = penstock_account.b.id
}
resource "penstock_import" "i" {
  account        = penstock_account.b.id
  name           = "ask"
  remote_account = penstock_export.open.account
  type           = "service"
  subject        = "ask.>"
  local_subject  = "theirs.>"
}
resource "penstock_service_account" "s" {
  name        = "ci"
  description = "pipelines"
}
resource "penstock_api_token" "t" {
  service_account = penstock_service_account.s.id
  name            = "deploy"
  scopes          = ["*:read", "streams:write"]
  cidrs           = ["203.0.113.0/24"]
}
resource "penstock_api_token" "issuer" {
  service_account    = penstock_service_account.s.id
  name               = "issuer"
  scopes             = ["credentials:write"]
  signing_key_groups = [penstock_signing_key_group.g.id]
}
resource "penstock_role_assignment" "r" {
  principal = penstock_service_account.s.id
  role      = "developer"
  project   = penstock_project.p.id
}
resource "penstock_stream" "copy" {
  account = penstock_account.a.id
  name    = "copy"
  mirror  = { name = penstock_stream.plain.name }
}
resource "penstock_edge_site" "e" {
  account      = penstock_account.a.id
  name         = "cologne"
  edge_streams = [{ name = "TILL", subjects = ["till.>"] }]
}
resource "penstock_notification_channel" "c" {
  name  = "on-call"
  type  = "email"
  email = "oncall@example.com"
}
resource "penstock_alert_rule" "r" {
  account           = penstock_account.a.id
  name              = "storage"
  metric            = "storage_bytes"
  threshold_percent = 80
  duration          = "10m"
  channels          = [penstock_notification_channel.c.id]
}
resource "penstock_billing_profile" "p" {
  legal_name    = "Acme GmbH"
  address_line1 = "Hauptstraße 1"
  postal_code   = "10115"
  city          = "Berlin"
  country       = "DE"
  emails        = ["invoices@example.com"]
}
resource "penstock_budget" "b" {
  name       = "monthly"
  amount     = "250 USD"
  thresholds = [50, 80, 100]
  action     = "block_growth"
  recipients = ["finance@example.com"]
}
resource "penstock_stream" "trips" {
  account     = penstock_account.a.id
  name        = "TRIPS"
  subjects    = ["trips.>"]
  local_bytes = "1KiB"
}
resource "penstock_schema" "trip" {
  account       = penstock_account.a.id
  name          = "trip"
  type          = "JSON"
  compatibility = "BACKWARD"
  schema        = jsonencode({ type = "object", required = ["id"] })
}
resource "penstock_schema_bindings" "trips" {
  account  = penstock_account.a.id
  stream   = penstock_stream.trips.name
  bindings = [{ filter = "trips.>", schema = penstock_schema.trip.name, framing = "plain" }]
}
# It stays paused until ReleasedStackTest listens on this address. The secrets are sealed for it, so the port is fixed.
resource "penstock_connector" "hook" {
  account            = penstock_account.a.id
  name               = "hook"
  type               = "webhook_out"
  stream             = penstock_stream.trips.name
  paused             = true
  url_wo             = "http://127.0.0.2:18093/trips"
  authorization_wo   = "Bearer test-only"
  secrets_wo_version = 1
}
resource "penstock_mqtt_device" "press" {
  account        = penstock_account.a.id
  name           = "press-7"
  publish        = ["plant/press-7/#"]
  subscribe      = ["commands/press-7/#"]
  store_in_state = true
}
resource "penstock_mqtt_settings" "m" {
  account         = penstock_account.a.id
  queue_max_bytes = "64MiB"
  queue_discard   = "new"
}
resource "penstock_consumer" "held" {
  account   = penstock_account.a.id
  stream    = penstock_stream.s.name
  name      = "encoder"
  hold      = "15m"
  nak_delay = ["1s", "1m"]
}
# stack.sh makes the tenant's keys and appends their public halves as locals.
resource "penstock_signing_key_group" "own" {
  account           = penstock_account.a.id
  name              = "app-users"
  tenant_public_key = local.users_key
  scope = {
    publish   = { allow = ["users.{{tag(id)}}.>"] }
    subscribe = { allow = ["users.{{tag(id)}}.>"] }
  }
}
resource "penstock_account" "login" {
  project = penstock_project.p.id
  name    = "login"
}
resource "penstock_signing_key_group" "callout" {
  account = penstock_account.login.id
  name    = "callout"
}
resource "penstock_user" "callout" {
  signing_key_group = penstock_signing_key_group.callout.id
  name              = "callout"
}
resource "penstock_signing_key_group" "answers" {
  account           = penstock_account.login.id
  name              = "answers"
  tenant_public_key = local.answers_key
  unscoped          = true
}
resource "penstock_auth_callout" "login" {
  account         = penstock_signing_key_group.answers.account
  service_user    = penstock_user.callout.id
  target_accounts = [penstock_signing_key_group.own.account]
}

output "callout" { value = penstock_user.callout.id }
output "sentinel_creds" {
  value     = penstock_auth_callout.login.sentinel_creds
  sensitive = true
}
output "connector" { value = penstock_connector.hook.id }
output "device" { value = penstock_mqtt_device.press.id }
output "device_password" {
  value     = penstock_mqtt_device.press.password
  sensitive = true
}
output "schema" { value = penstock_schema.trip.schema }
output "account" { value = penstock_account.a.id }
output "user" { value = penstock_user.app.id }
output "creds" {
  value     = penstock_credential.c.creds
  sensitive = true
}
locals { users_key = "ACK66FGOP6XGIBQ53OO5Z53IIW5PXD67BU6ACEDQVZGTGJ3XQA6YGXR3" }
locals { answers_key = "AC24ITO2M5QUWCIV2YZ7BWFKAPKPZCFLGOBAIFD3MDRFKPNL3SM2JWIF" }
