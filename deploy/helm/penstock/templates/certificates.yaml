{{- $issuers := .Values.tls.certManager }}
{{- $wanted := dict }}
{{- with $issuers.internalIssuer }}
{{- $nodes := include "penstock.host" (list $ "broker") }}
{{- $_ := set $wanted "broker" (dict "issuerRef" . "dnsNames" (list $nodes (printf "*.%s" $nodes)) "usages" (list "digital signature" "server auth" "client auth")) }}
{{- range without (include "penstock.services" $ | fromJsonArray) "control-plane" }}
{{- $_ := set $wanted . (dict "issuerRef" $issuers.internalIssuer "dnsNames" (list (include "penstock.host" (list $ .)))) }}
{{- end }}
{{- end }}
{{- with $issuers.publicIssuer }}
{{- $hosts := list }}
{{- range $name, $port := include "penstock.listeners" $ | fromYaml }}
{{- $hosts = append $hosts (get $.Values $name).host }}
{{- end }}
{{- $_ := set $wanted "public" (dict "issuerRef" . "dnsNames" ($hosts | compact | uniq)) }}
{{- $_ := set $wanted "control-plane" (dict "issuerRef" . "dnsNames" (list $.Values.console.host)) }}
{{- end }}
{{- range $name, $spec := $wanted }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "penstock.metadata" (list $ $name) | nindent 2 }}
spec:
  secretName: {{ include "penstock.tlsSecret" (list $ $name) | quote }}
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  {{- toYaml $spec | nindent 2 }}
{{- end }}
