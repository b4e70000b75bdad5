{{- /* Refuses combinations of values that values.schema.json cannot explain, before anything is changed. */}}
{{- $faults := list }}
{{- if .Values.production }}
{{- range include "penstock.services" . | fromJsonArray }}
{{- $key := include "penstock.key" (list $ .) }}
{{- if lt (int (get $.Values $key).replicas) 2 }}
{{- $faults = append $faults (printf "%s.replicas must be 2 or more in production" $key) }}
{{- end }}
{{- end }}
{{- if not .Values.broker.zones.required }}
{{- $faults = append $faults "broker.zones.required must be true in production" }}
{{- end }}
{{- if ne .Values.database.sslMode "verify-full" }}
{{- $faults = append $faults "database.sslMode must be verify-full in production" }}
{{- end }}
{{- if not (hasPrefix "https://" .Values.keycloak.url) }}
{{- $faults = append $faults "keycloak.url must begin with https:// in production" }}
{{- end }}
{{- if not (or (include "penstock.backsUp" .) .Values.backup.waived) }}
{{- $faults = append $faults "production needs backups: set backup.location or backup.claim, with backup.enabled=true. To run without them, set backup.waived=true" }}
{{- end }}
{{- if and .Values.console.ingress.enabled (not .Values.trustedProxies) }}
{{- $faults = append $faults "console.ingress needs trustedProxies in production: otherwise all tenants share one address and its limits" }}
{{- end }}
{{- end }}
{{- if or (eq (int .Values.broker.replicas) 2) (and .Values.broker.zones.required (lt (int .Values.broker.replicas) 3)) }}
{{- $faults = append $faults "broker.replicas must be 3 or more, or 1 with broker.zones.required=false" }}
{{- end }}
{{- range concat (list "console") (include "penstock.listeners" . | fromYaml | keys | sortAlpha) }}
{{- $own := get $.Values . }}
{{- if not $own.host }}
{{- $faults = append $faults (printf "%s.host is required" .) }}
{{- end }}
{{- if and $own.proxyProtocol (not $.Values.trustedProxies) }}
{{- $faults = append $faults (printf "%s.proxyProtocol needs the load balancer's networks in trustedProxies" .) }}
{{- end }}
{{- if and $own.proxyProtocol (dig "ingress" "enabled" false $own) }}
{{- $faults = append $faults (printf "%s.proxyProtocol needs %s.ingress.enabled=false: an Ingress sends no PROXY header" . .) }}
{{- end }}
{{- end }}
{{- range $name, $value := dict "database.host" .Values.database.host "keycloak.url" .Values.keycloak.url "mail.host" .Values.mail.host "mail.from" .Values.mail.from }}
{{- if not $value }}
{{- $faults = append $faults (printf "%s is required" $name) }}
{{- end }}
{{- end }}
{{- if and (eq .Values.keys.wrapping "transit") (not .Values.keys.transit.url) }}
{{- $faults = append $faults "keys.wrapping=transit needs keys.transit.url" }}
{{- end }}
{{- if and (or (include "penstock.backsUp" .) .Values.backup.restore.name) (eq (empty .Values.backup.location) (empty .Values.backup.claim)) }}
{{- $faults = append $faults "backup needs exactly one of backup.location and backup.claim" }}
{{- end }}
{{- if and .Values.backup.restore.name (lookup "v1" "ServiceAccount" .Release.Namespace "default") }}
{{- $faults = append $faults "backup.restore.name is only for \"helm template\": the restore must begin before the services start" }}
{{- end }}
{{- if and .Values.monitoring.podMonitor.enabled .Values.networkPolicy.enabled (not .Values.networkPolicy.metricsFrom) }}
{{- $faults = append $faults "monitoring.podMonitor needs Prometheus in networkPolicy.metricsFrom" }}
{{- end }}
{{- $brokers := include "penstock.name" (list $ "broker") }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $brokers }}
{{- $asked := dig "annotations" "penstock.io/storage" "" .metadata }}
{{- if ne $asked (include "penstock.storage" $) }}
{{- $faults = append $faults (printf "broker.storage cannot change from %s while the StatefulSet exists: grow the claims, run \"kubectl delete statefulset %s --cascade=orphan\", and upgrade again" $asked $brokers) }}
{{- end }}
{{- if and (lt (int $.Values.broker.replicas) (int .spec.replicas)) (not $.Values.broker.allowFewerReplicas) }}
{{- $faults = append $faults (printf "broker.replicas would fall from %d, which can lose streams: drain and remove each node first, then set broker.allowFewerReplicas=true" (int .spec.replicas)) }}
{{- end }}
{{- end }}
{{- if ne (empty (.Values.broker.jetstream.archive).endpoint) (empty (.Values.broker.jetstream.archive).bucket) }}
{{- $faults = append $faults "broker.jetstream.archive needs both endpoint and bucket" }}
{{- end }}
{{- with $faults }}
{{- fail (printf "\n\nThe values cannot be used:\n- %s" (join "\n- " .)) }}
{{- end }}
