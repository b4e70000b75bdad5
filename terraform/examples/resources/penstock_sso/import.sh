#!/bin/sh
terraform import penstock_sso.example 'acme'
