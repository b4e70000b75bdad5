{{/*
The configuration of each service as YAML: `values` are plain variables, `cleared` lose their default, and `secrets`
name keys of the Secret. A key that ends in ? may be missing: it holds the second value during a rotation.
*/}}

{{- define "penstock.settings.common" -}}
{{- $ := first . -}}
{{- $database := $.Values.database -}}
values:
  PENSTOCK_PRODUCTION: {{ $.Values.production }}
  PENSTOCK_LOG_JSON: true
  PENSTOCK_JAVA_OPTS: {{ include "penstock.javaOptions" . | quote }}
  QUARKUS_TLS_KEY_STORE_PEM_0_CERT: /etc/penstock/tls/tls.crt
  QUARKUS_TLS_KEY_STORE_PEM_0_KEY: /etc/penstock/tls/tls.key
  QUARKUS_HTTP_HOST: 0.0.0.0
  QUARKUS_HTTP_SSL_PORT: {{ include "penstock.port" . }}
  QUARKUS_HTTP_INSECURE_REQUESTS: disabled
  {{- /* Requests still arrive until every proxy has learnt that the pod is stopping. */}}
  QUARKUS_SHUTDOWN_DELAY: 10s
  PENSTOCK_TLS_CA_FILE: {{ include "penstock.caFile" $ }}
  PENSTOCK_TLS_SYSTEM_AUTHORITIES: {{ $.Values.tls.systemAuthorities }}
  PENSTOCK_METRICS_PORT: {{ include "penstock.metricsPort" . }}
  PENSTOCK_BROKER_URLS: {{ include "penstock.brokerUrls" $ | quote }}
  QUARKUS_DATASOURCE_JDBC_URL: "jdbc:postgresql://{{ $database.host }}:{{ $database.port }}/{{ get $database.names (include "penstock.key" .) }}?sslmode={{ $database.sslMode }}&sslrootcert={{ include "penstock.caFile" $ }}"
  {{- with $.Values.monitoring.traces.endpoint }}
  PENSTOCK_TRACES_ENDPOINT: {{ . | quote }}
  PENSTOCK_TRACES_RATIO: {{ $.Values.monitoring.traces.ratio | quote }}
  {{- end }}
{{- if ne (last .) "account-service" }}
  {{- $mail := $.Values.mail }}
  PENSTOCK_PUBLIC_URL: {{ include "penstock.publicUrl" $ }}
  PENSTOCK_ACCOUNT_SERVICE_URL: {{ include "penstock.url" (list $ "account-service") }}
  QUARKUS_MAILER_HOST: {{ $mail.host | quote }}
  QUARKUS_MAILER_PORT: {{ $mail.port }}
  QUARKUS_MAILER_FROM: {{ $mail.from | quote }}
  QUARKUS_MAILER_TLS: {{ eq $mail.tls "implicit" }}
  QUARKUS_MAILER_START_TLS: {{ ternary "REQUIRED" "DISABLED" (eq $mail.tls "starttls") }}
  {{- if eq $mail.tls "none" }}
  PENSTOCK_TLS_PLAINTEXT_ALLOWED: quarkus.mailer.host
  {{- end }}
  {{- with $mail.user }}
  QUARKUS_MAILER_USERNAME: {{ . | quote }}
secrets:
  QUARKUS_MAILER_PASSWORD: mail-password
  {{- end }}
{{- end }}
{{- end }}

{{- define "penstock.settings.account-service" -}}
{{- $transit := .Values.keys.transit -}}
values:
  QUARKUS_DATASOURCE_USERNAME: account_service
  PENSTOCK_KEYSTORE_STORE: database
  {{- if eq .Values.keys.wrapping "transit" }}
  PENSTOCK_KEYSTORE_WRAPPING: transit
  PENSTOCK_KEYSTORE_TRANSIT_URL: {{ $transit.url | quote }}
  PENSTOCK_KEYSTORE_TRANSIT_MOUNT: {{ $transit.mount | quote }}
  PENSTOCK_KEYSTORE_TRANSIT_KEY: {{ $transit.key | quote }}
  PENSTOCK_KEYSTORE_TRANSIT_NAMESPACE: {{ $transit.namespace | quote }}
  PENSTOCK_KEYSTORE_TRANSIT_TOKEN_FILE: {{ $transit.tokenFile | default "/etc/penstock/keys/transit-token" | quote }}
  {{- else }}
  PENSTOCK_KEYSTORE_WRAPPING: file
  PENSTOCK_KEYSTORE_KEK_FILE: /etc/penstock/keys/wrapping-key
  PENSTOCK_KEYSTORE_CREATE_KEK: false
  {{- end }}
secrets:
  QUARKUS_DATASOURCE_PASSWORD: account-service-database
  PENSTOCK_STATEMENT_SECRET: control-plane-to-account-service
  PENSTOCK_STATEMENT_SECRET_ALTERNATE: control-plane-to-account-service-alternate?
  PENSTOCK_STATEMENT_OPERATOR_SECRET: operator
  PENSTOCK_STATEMENT_OPERATOR_SECRET_ALTERNATE: operator-alternate?
  {{- if (.Values.connectors).enabled }}
  PENSTOCK_STATEMENT_CONNECTORS_SECRET: connectors-to-account-service
  PENSTOCK_STATEMENT_CONNECTORS_SECRET_ALTERNATE: connectors-to-account-service-alternate?
  {{- end }}
  {{- if .Values.billing.enabled }}
  PENSTOCK_STATEMENT_BILLING_SECRET: billing-to-account-service
  PENSTOCK_STATEMENT_BILLING_SECRET_ALTERNATE: billing-to-account-service-alternate?
  {{- end }}
{{- if ne .Values.keys.wrapping "transit" }}
keyFile: wrapping-key
{{- else if not $transit.tokenFile }}
keyFile: transit-token
{{- end }}
{{- end }}

{{- define "penstock.settings.control-plane" -}}
{{- $keycloak := trimSuffix "/" .Values.keycloak.url -}}
values:
  QUARKUS_OIDC_AUTH_SERVER_URL: {{ printf "%s/realms/penstock" $keycloak | quote }}
  QUARKUS_KEYCLOAK_ADMIN_CLIENT_SERVER_URL: {{ $keycloak | quote }}
  PENSTOCK_IDENTITY_URL: {{ regexFind "^[a-z]+://[^/]+" $keycloak | quote }}
  {{- range $name, $address := .Values.console.links }}
  {{- if $address }}
  PENSTOCK_LINKS_{{ upper $name }}: {{ $address | quote }}
  {{- end }}
  {{- end }}
  PENSTOCK_TLS_REQUIRED: true
  PENSTOCK_CLIENT_URLS: "tls://{{ .Values.client.host }}:{{ .Values.client.port }}"
  {{- if .Values.websocket.enabled }}
  PENSTOCK_WEBSOCKET_URLS: "wss://{{ .Values.websocket.host }}:{{ .Values.websocket.port }}"
  {{- end }}
  {{- if .Values.leafnodes.enabled }}
  PENSTOCK_LEAF_URLS: "tls://{{ .Values.leafnodes.host }}:{{ .Values.leafnodes.port }}"
  {{- end }}
  {{- if (.Values.mqtt).enabled }}
  PENSTOCK_MQTT_URLS: "mqtts://{{ .Values.mqtt.host }}:{{ .Values.mqtt.port }}"
  {{- end }}
  PENSTOCK_JETSTREAM_DOMAIN: {{ .Values.broker.jetstream.domain | quote }}
  PENSTOCK_STREAMS_PRODUCTION_REPLICAS: {{ min 3 .Values.broker.replicas }}
  PENSTOCK_ALERTS_WEBHOOK_DENY: {{ join "," .Values.controlPlane.deniedNetworks | quote }}
  {{- with .Values.trustedProxies }}
  QUARKUS_HTTP_PROXY_TRUSTED_PROXIES: {{ join "," . | quote }}
  QUARKUS_HTTP_PROXY_USE_PROXY_PROTOCOL: {{ $.Values.console.proxyProtocol }}
  QUARKUS_HTTP_PROXY_PROXY_ADDRESS_FORWARDING: {{ $.Values.console.ingress.enabled }}
  {{- end }}
  {{- if .Values.billing.enabled }}
  PENSTOCK_BILLING_URL: {{ include "penstock.url" (list $ "billing") }}
  {{- end }}
{{- if not .Values.websocket.enabled }}
cleared: [PENSTOCK_WEBSOCKET_URLS]
{{- end }}
secrets:
  QUARKUS_DATASOURCE_PASSWORD: control-plane-database
  QUARKUS_FLYWAY_PASSWORD: control-plane-database-owner
  QUARKUS_OIDC_CREDENTIALS_SECRET: console-client
  QUARKUS_KEYCLOAK_ADMIN_CLIENT_CLIENT_SECRET: control-plane-client
  PENSTOCK_SESSION_SECRET: session
  PENSTOCK_SESSION_SECRET_ALTERNATE: session-alternate?
  PENSTOCK_KEYCLOAK_CONSOLE_SECRET_ALTERNATE: console-client-alternate?
  PENSTOCK_KEYCLOAK_ADMIN_SECRET_ALTERNATE: control-plane-client-alternate?
  {{- if (.Values.connectors).enabled }}
  PENSTOCK_STATEMENT_CONNECTORS_SECRET: connectors-to-control-plane
  PENSTOCK_STATEMENT_CONNECTORS_SECRET_ALTERNATE: connectors-to-control-plane-alternate?
  {{- end }}
  PENSTOCK_STATEMENT_SECRET: control-plane-to-account-service
  {{- if .Values.billing.enabled }}
  PENSTOCK_BILLING_SECRET: control-plane-to-billing
  {{- end }}
{{- end }}

{{- define "penstock.settings.billing" -}}
{{- if .Values.billing.catalogConfigMap -}}
values:
  PENSTOCK_CATALOG_FILE: /etc/penstock/catalog/plans.yaml
catalog: {{ .Values.billing.catalogConfigMap | quote }}
{{- end }}
secrets:
  QUARKUS_DATASOURCE_PASSWORD: billing-database
  QUARKUS_FLYWAY_PASSWORD: billing-database-owner
  PENSTOCK_STATEMENT_SECRET: control-plane-to-billing
  PENSTOCK_STATEMENT_SECRET_ALTERNATE: control-plane-to-billing-alternate?
  PENSTOCK_ACCOUNT_SERVICE_SECRET: billing-to-account-service
  {{- if .Values.billing.stripe }}
  PENSTOCK_STRIPE_SECRET_KEY: stripe-secret-key
  PENSTOCK_STRIPE_WEBHOOK_SECRET: stripe-webhook-secret
  {{- end }}
{{- end }}
