#!/bin/sh
terraform import penstock_subscription.example 'acme'
