#!/bin/sh
terraform import penstock_auth_callout.example 'acme/prod/login'
