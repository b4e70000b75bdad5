# One queue for the jobs of all your customers, with retries and dead letters.
# Send a job to jobs.<customer>.<task>, and let workers pull from the consumer "worker".

terraform {
  required_providers {
    penstock = {
      source = "penstock/penstock"
    }
  }
}

variable "account" {
  description = "Id of the account that gets the queue."
  type        = string
}

resource "penstock_stream" "jobs" {
  account   = var.account
  name      = "JOBS"
  subjects  = ["jobs.>"]
  retention = "workqueue"
  max_bytes = "256MiB"
  discard   = "new" # A full queue refuses new jobs and drops none.
}

resource "penstock_stream" "failed_jobs" {
  account   = var.account
  name      = "FAILED_JOBS"
  subjects  = ["failed.jobs"]
  max_bytes = "64MiB"
  discard   = "new"
}

resource "penstock_consumer" "worker" {
  account = var.account
  stream  = penstock_stream.jobs.name
  name    = "worker"

  # The second token of the subject is the customer. Customers take turns, each with three jobs at a time.
  key_token = 2
  key_limit = 3

  # A connected worker has 15 minutes for a job. After five failed attempts, the job becomes a dead letter.
  hold                = "15m"
  nak_delay           = ["10s", "1m", "5m", "15m"]
  max_deliver         = 5
  dead_letter_subject = one(penstock_stream.failed_jobs.subjects)
}
