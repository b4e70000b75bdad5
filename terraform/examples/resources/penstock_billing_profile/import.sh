#!/bin/sh
terraform import penstock_billing_profile.example 'acme'
