#!/bin/sh
terraform import penstock_snapshot_schedule.example 'acme/prod/orders/ORDERS'
