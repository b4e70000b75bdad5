# Public keys only; your service keeps the seeds. `nk -gen TYPE -pubout` makes a pair.
variable "callout_keys" {
  type = object({
    service    = string # user
    answers    = string # account
    users      = string # account
    encryption = string # curve
  })
}

resource "penstock_account" "login" {
  project = penstock_project.prod.id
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

resource "penstock_credential" "callout" {
  user         = penstock_user.callout.id
  public_key   = var.callout_keys.service
  rotate_after = "60d"
}

# The service signs its answers with this key.
resource "penstock_signing_key_group" "answers" {
  account           = penstock_account.login.id
  name              = "answers"
  tenant_public_key = var.callout_keys.answers
}

# The service signs each user's JWT, with that user's permissions, with this key.
resource "penstock_signing_key_group" "customers" {
  account           = penstock_account.orders.id
  name              = "customers"
  tenant_public_key = var.callout_keys.users
  unscoped          = true
}

resource "penstock_auth_callout" "login" {
  account         = penstock_account.login.id
  service_user    = penstock_user.callout.id
  xkey            = var.callout_keys.encryption
  target_accounts = [penstock_account.orders.id]
}
