{{- if .Values.networkPolicy.enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $installed := concat (include "penstock.components" . | fromJsonArray) (ternary (list "backup") list (not (empty (include "penstock.backsUp" .)))) }}
{{- /* Every call between the chart's pods. */}}
{{- $calls := list
  (dict "to" "broker" "ports" (list 6222 6322) "from" (list "broker"))
  (dict "to" "broker" "ports" (list 4222) "from" (list "account-service" "control-plane" "billing" "backup" "check"))
  (dict "to" "control-plane" "ports" (list 8080) "from" (list "check"))
  (dict "to" "account-service" "ports" (list 8081) "from" (list "broker" "control-plane" "billing" "backup"))
  (dict "to" "billing" "ports" (list 8082) "from" (list "control-plane")) }}
{{- if has "connectors" $installed }}
{{- range $to, $port := dict "broker" 4222 "account-service" 8081 "control-plane" 8080 }}
{{- $calls = append $calls (dict "to" $to "ports" (list $port) "from" (list "connectors")) }}
{{- end }}
{{- end }}
{{- $public := dict "broker" (include "penstock.listeners" . | fromYaml | values | sortAlpha) "control-plane" (list 8080) }}
{{- range $component := $installed }}
{{- $egress := get $policy.egress (include "penstock.key" (list $ $component)) }}
{{- if eq $component "connectors" }}
{{- /* A second barrier behind the worker's own check of tenants' addresses. */}}
{{- $peers := list }}
{{- range concat (regexSplit "\\s+" (include "penstock.publicNetworks" $) -1) ($.Values.connectors.allowedNetworks | default list) }}
{{- $peers = append $peers (dict "ipBlock" (dict "cidr" .)) }}
{{- end }}
{{- $egress = append ($egress | default list) (dict "to" $peers) }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "penstock.metadata" (list $ $component) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "penstock.selector" (list $ $component) | nindent 6 }}
  policyTypes: [Ingress{{ if $egress }}, Egress{{ end }}]
  {{- if ne $component "backup" }}
  ingress:
    {{- range $calls }}
    {{- if eq .to $component }}
    - from:
        {{- range .from }}
        - podSelector:
            matchLabels:
              {{- include "penstock.selector" (list $ .) | nindent 14 }}
        {{- end }}
      ports:
        {{- range .ports }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
    {{- end }}
    {{- with get $public $component }}
    - ports:
        {{- range . }}
        - port: {{ . }}
        {{- end }}
      {{- with $policy.tenantsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with $policy.metricsFrom }}
    - ports:
        - port: metrics
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
  {{- end }}
  {{- with $egress }}
  egress:
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    {{- range $calls }}
    {{- if has $component .from }}
    - to:
        - podSelector:
            matchLabels:
              {{- include "penstock.selector" (list $ .to) | nindent 14 }}
      ports:
        {{- range .ports }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
    {{- end }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
