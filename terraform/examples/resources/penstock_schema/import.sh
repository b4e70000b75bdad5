#!/bin/sh
terraform import penstock_schema.example 'acme/prod/orders/orders-value'
