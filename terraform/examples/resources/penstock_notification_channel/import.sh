#!/bin/sh
terraform import penstock_notification_channel.example 'acme/on-call'
