#!/bin/sh
terraform import penstock_edge_site.example 'acme/prod/orders/cologne'
