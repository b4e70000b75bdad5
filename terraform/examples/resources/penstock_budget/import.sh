#!/bin/sh
terraform import penstock_budget.example 'acme/monthly'
