#!/bin/sh
terraform import penstock_stream_share.example 'sshr_01J9ZQ4T7YJ3M5X8R2B6C0D1EF'
