#!/bin/sh
terraform import penstock_connector.example 'acme/prod/orders/to-kafka'
