#!/bin/sh
terraform import penstock_mqtt_settings.example 'acme/prod/orders'
