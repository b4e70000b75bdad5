#!/bin/sh
terraform import penstock_mqtt_device.example 'acme/prod/orders/press-7'
