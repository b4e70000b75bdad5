{{- /* What deploy/helm/set-up.sh must make for these values. Only that script claims this API, so nothing is installed. */}}
{{- if .Capabilities.APIVersions.Has "penstock.io/set-up" }}
{{- $names := .Values.database.names }}
{{- $backup := .Values.backup }}
{{- $jetstream := .Values.broker.jetstream }}
settings: |
  secret {{ .Values.secret }}
  ca {{ .Values.tls.ca.secret }} {{ .Values.tls.ca.key }}
  server {{ include "penstock.directDatabase" . | replace ":" " " }} {{ .Values.database.sslMode }}
  database.accountService {{ $names.accountService }}
  database.keycloak {{ $names.keycloak }}
  role account_service account-service-database {{ $names.accountService }}
  role control_plane_owner control-plane-database-owner {{ $names.controlPlane }}
  role control_plane_app control-plane-database {{ $names.controlPlane }}
  {{- if .Values.billing.enabled }}
  role billing_owner billing-database-owner {{ $names.billing }}
  role billing_app billing-database {{ $names.billing }}
  {{- end }}
  {{- if include "penstock.backsUp" $ }}
  role {{ $backup.databaseUser }} backup-database {{ $names.accountService }}
  backup {{ ternary "with-keycloak" "without-keycloak" $backup.keycloak }}
  {{- end }}
  {{- if ne .Values.keys.wrapping "transit" }}
  key wrapping-key
  {{- else if not .Values.keys.transit.tokenFile }}
  given transit-token
  {{- end }}
  {{- if $jetstream.encrypted }}
  key store-key
  {{- end }}
  {{- if .Values.realm.enabled }}
  given keycloak-admin KEYCLOAK_ADMIN_PASSWORD
  {{- end }}
  {{- if .Values.mail.user }}
  given mail-password SMTP_PASSWORD
  {{- end }}
  {{- if and .Values.billing.enabled .Values.billing.stripe }}
  given stripe-secret-key
  given stripe-webhook-secret
  {{- end }}
  {{- if and $jetstream.archive.bucket (not $jetstream.archive.role) }}
  given archive-access-key
  given archive-secret-key
  {{- end }}
  {{- range $name, $spec := include "penstock.certificates" . | fromYaml }}
  {{- if not $spec.issuerRef }}
  certificate {{ $name }} {{ include "penstock.tlsSecret" (list $ $name) }} {{ join "," $spec.dnsNames }}
  {{- end }}
  {{- end }}
{{- end }}
