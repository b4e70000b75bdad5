#!/bin/sh
terraform import penstock_sign_in_policy.example 'acme'
