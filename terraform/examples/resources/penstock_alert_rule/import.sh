#!/bin/sh
terraform import penstock_alert_rule.example 'acme/prod/orders/storage'
