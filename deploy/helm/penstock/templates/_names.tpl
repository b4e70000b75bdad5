{{/* Templates that describe one component take (list $ COMPONENT), such as (list $ "account-service"). */}}

{{/* At most 32 characters, so that names derived from it stay valid for Services, pods and CronJobs. */}}
{{- define "penstock.fullname" -}}
{{- $name := ternary .Release.Name (printf "%s-penstock" .Release.Name) (contains "penstock" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 32 | trimSuffix "-" -}}
{{- end }}

{{- define "penstock.name" -}}
{{- include "penstock.fullname" (first .) }}-{{ last . -}}
{{- end }}

{{/* The component's key in the values: accountService for account-service. */}}
{{- define "penstock.key" -}}
{{- last . | camelcase | untitle -}}
{{- end }}

{{/* The DNS name of the component's Service. */}}
{{- define "penstock.host" -}}
{{- $ := first . -}}
{{- include "penstock.name" . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain -}}
{{- end }}

{{- define "penstock.selector" -}}
app.kubernetes.io/name: penstock
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "penstock.labels" -}}
{{- $ := first . -}}
{{ include "penstock.selector" . }}
app.kubernetes.io/version: {{ $.Chart.AppVersion | replace "+" "_" | quote }}
app.kubernetes.io/managed-by: {{ $.Release.Service }}
{{- end }}

{{/* Name, namespace and labels of an object. Takes (list $ COMPONENT), or (list $ COMPONENT NAME) for another name. */}}
{{- define "penstock.metadata" -}}
name: {{ include "penstock.name" (list (first .) (last .)) }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "penstock.labels" (slice . 0 2) | nindent 2 }}
{{- end }}

{{/* The Quarkus services that are installed, as a JSON list. */}}
{{- define "penstock.services" -}}
{{- concat (list "account-service" "control-plane") (ternary (list "billing") list .Values.billing.enabled) | toJson -}}
{{- end }}

{{/* The installed components that run all the time, as a JSON list. */}}
{{- define "penstock.components" -}}
{{- $components := concat (list "broker") (include "penstock.services" . | fromJsonArray) -}}
{{- if (.Values.connectors).enabled }}{{ $components = append $components "connectors" }}{{ end -}}
{{- toJson $components -}}
{{- end }}

{{- define "penstock.port" -}}
{{- get (dict "control-plane" 8080 "account-service" 8081 "billing" 8082) (last .) -}}
{{- end }}

{{- define "penstock.metricsPort" -}}
{{- add 1000 (include "penstock.port" .) -}}
{{- end }}

{{- define "penstock.url" -}}
https://{{ include "penstock.host" . }}:{{ include "penstock.port" . -}}
{{- end }}

{{- define "penstock.publicUrl" -}}
https://{{ .Values.console.host }}{{ if ne (int .Values.console.port) 443 }}:{{ .Values.console.port }}{{ end -}}
{{- end }}

{{/* One URL for each broker node, as a JSON list. Takes (list $ SCHEME PORT). */}}
{{- define "penstock.nodeUrls" -}}
{{- $ := first . -}}
{{- $scheme := index . 1 -}}
{{- $port := last . -}}
{{- $broker := list $ "broker" -}}
{{- $urls := list -}}
{{- range until (int $.Values.broker.replicas) -}}
{{- $urls = append $urls (printf "%s://%s-%d.%s:%d" $scheme (include "penstock.name" $broker) . (include "penstock.host" $broker) $port) -}}
{{- end -}}
{{- toJson $urls -}}
{{- end }}

{{- define "penstock.brokerUrls" -}}
{{- include "penstock.nodeUrls" (list . "tls" 4222) | fromJsonArray | join "," -}}
{{- end }}

{{/* The Secret with the certificate that the component serves. */}}
{{- define "penstock.tlsSecret" -}}
{{- $tls := (first .).Values.tls -}}
{{- get $tls.secrets (include "penstock.key" .) | default (printf "%s-tls" (include "penstock.name" .)) -}}
{{- end }}

{{/* The listeners of the nodes that tenants reach, by their key in the values, with their ports in the pod. */}}
{{- define "penstock.listeners" -}}
client: 4222
{{- if .Values.websocket.enabled }}
websocket: 9222
{{- end }}
{{- if .Values.leafnodes.enabled }}
leafnodes: 7422
{{- end }}
{{- if (.Values.mqtt).enabled }}
mqtt: 8883
{{- end }}
{{- end }}

{{/* Each certificate's part of a cert-manager spec, by component. Its issuerRef may be empty. */}}
{{- define "penstock.certificates" -}}
{{- $issuers := .Values.tls.certManager }}
{{- $nodes := include "penstock.host" (list $ "broker") }}
{{- $wanted := dict "broker" (dict "issuerRef" $issuers.internalIssuer "dnsNames" (list $nodes (printf "*.%s" $nodes)) "usages" (list "digital signature" "server auth" "client auth")) }}
{{- range without (include "penstock.services" $ | fromJsonArray) "control-plane" }}
{{- $_ := set $wanted . (dict "issuerRef" $issuers.internalIssuer "dnsNames" (list (include "penstock.host" (list $ .)))) }}
{{- end }}
{{- $hosts := list }}
{{- range $name, $port := include "penstock.listeners" $ | fromYaml }}
{{- $hosts = append $hosts (get $.Values $name).host }}
{{- end }}
{{- $_ := set $wanted "public" (dict "issuerRef" $issuers.publicIssuer "dnsNames" ($hosts | compact | uniq)) }}
{{- $_ := set $wanted "control-plane" (dict "issuerRef" $issuers.publicIssuer "dnsNames" (list $.Values.console.host)) }}
{{- toYaml $wanted }}
{{- end }}

{{/* PostgreSQL's host and port past any pooler. */}}
{{- define "penstock.directDatabase" -}}
{{ .Values.backup.databaseHost | default .Values.database.host }}:{{ .Values.backup.databasePort | default .Values.database.port }}
{{- end }}
