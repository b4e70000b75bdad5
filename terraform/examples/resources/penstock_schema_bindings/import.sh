#!/bin/sh
terraform import penstock_schema_bindings.example 'acme/prod/orders/ORDERS'
