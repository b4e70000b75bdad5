apiVersion: v2
name: penstock
description: A multi-tenant NATS-compatible broker with its console, account service and billing
type: application
# ./penstock package replaces both versions with the release's.
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.30.0-0"
keywords: [nats, jetstream, messaging]
