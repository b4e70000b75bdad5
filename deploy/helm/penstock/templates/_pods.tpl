{{/* Image, pull policy and security context of a container. Takes (list $ IMAGE). */}}
{{- define "penstock.container" -}}
{{- $ := first . -}}
{{- $image := get $.Values.images (include "penstock.key" .) -}}
{{- $name := list $.Values.images.registry $image.repository | compact | join "/" -}}
{{- $tag := $image.tag | default $.Values.images.tag | default $.Chart.AppVersion -}}
image: {{ ternary (printf "%s:%s" $name $tag) (printf "%s@%s" $name $image.digest) (empty $image.digest) | quote }}
imagePullPolicy: {{ $.Values.images.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "penstock.podMetadata" -}}
{{- $own := get (first .).Values (include "penstock.key" .) -}}
labels:
  {{- merge (include "penstock.selector" . | fromYaml) ($own.podLabels | default dict) | toYaml | nindent 2 }}
annotations:
  kubectl.kubernetes.io/default-container: {{ last . }}
  {{- with $own.podAnnotations }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* What every pod's spec has. */}}
{{- define "penstock.pod" -}}
{{- $ := first . -}}
{{- $own := get $.Values (include "penstock.key" .) -}}
automountServiceAccountToken: false
# A Service named penstock-… would add PENSTOCK_… variables, which the services read as configuration.
enableServiceLinks: false
securityContext:
  {{- toYaml $.Values.podSecurityContext | nindent 2 }}
{{- with $.Values.images.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with pick $own "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Variables from a map of names to values; empty values are left out. Kubernetes reads $$ as $. */}}
{{- define "penstock.env" -}}
{{- range $name, $value := . }}
{{- if ne (toString $value) "" }}
- name: {{ $name }}
  value: {{ toString $value | replace "$" "$$" | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* Variables from keys of the Secret. Takes (list $ MAP); a key that ends in ? may be missing. */}}
{{- define "penstock.secretEnv" -}}
{{- $ := first . -}}
{{- range $name, $key := last . }}
- name: {{ $name }}
  valueFrom:
    secretKeyRef:
      name: {{ $.Values.secret | quote }}
      key: {{ trimSuffix "?" $key }}
      {{- if hasSuffix "?" $key }}
      optional: true
      {{- end }}
{{- end }}
{{- end }}

{{/*
A container's variables: the chart's, then the component's extraEnv. Takes (list SELF YAML…). The API server refuses a
name that is applied twice, so an entry of extraEnv removes the chart's.
*/}}
{{- define "penstock.withExtraEnv" -}}
{{- $self := first . -}}
{{- $key := include "penstock.key" $self -}}
{{- $extra := (get (first $self).Values $key).extraEnv | default list -}}
{{- $replaced := dict -}}
{{- range $extra }}{{ $_ := set $replaced .name . }}{{ end -}}
{{- $chart := rest . | join "\n" -}}
{{- $kept := list -}}
{{- range fromYamlArray $chart -}}
{{- if not (hasKey $replaced .name) -}}
{{- $kept = append $kept . -}}
{{- else if contains (printf "$(%s)" .name) (cat $chart (get $replaced .name).value) -}}
{{- fail (printf "%s.extraEnv cannot replace %s: a value refers to the chart's $(%s)" $key .name .name) -}}
{{- end -}}
{{- end -}}
{{- concat $kept $extra | toYaml -}}
{{- end }}

{{/* Pods are replaced under the same name with a new address, so names must not be cached for long. */}}
{{- define "penstock.javaOptions" -}}
{{- $own := get (first .).Values (include "penstock.key" .) -}}
{{- printf "-Dsun.net.inetaddr.ttl=5 %s" $own.javaOptions | trim -}}
{{- end }}

{{/* For penstock-admin's short commands, which start faster and take less memory with these. */}}
{{- define "penstock.commandJavaOptions" -}}
-XX:TieredStopAtLevel=1 -XX:+UseSerialGC
{{- end }}

{{/* The default is repeated here for --reuse-values from 0.4.0. */}}
{{- define "penstock.balancerDelay" -}}
{{- ternary .Values.balancerDelaySeconds 30 (hasKey .Values "balancerDelaySeconds") -}}
{{- end }}

{{- define "penstock.caFile" -}}
/etc/penstock/ca/ca.crt
{{- end }}

{{/* The mounts of every container. None uses subPath, which would hide a renewed certificate. */}}
{{- define "penstock.mounts" -}}
- {name: tmp, mountPath: /tmp}
- {name: ca, mountPath: /etc/penstock/ca, readOnly: true}
{{- with (get (first .).Values (include "penstock.key" .)).extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "penstock.volumes" -}}
{{- $ := first . -}}
- name: tmp
  emptyDir: {}
- name: ca
  secret:
    secretName: {{ $.Values.tls.ca.secret | quote }}
    items:
      - {key: {{ $.Values.tls.ca.key | quote }}, path: ca.crt}
{{- with (get $.Values (include "penstock.key" .)).extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* A volume with a certificate and its key. Takes (list VOLUME SECRET). */}}
{{- define "penstock.tlsVolume" -}}
- name: {{ first . }}
  secret:
    secretName: {{ last . | quote }}
    defaultMode: 288 # 0440
{{- end }}

{{/* A Service for tenants. Takes (list $ COMPONENT NAME VALUES), where NAME is also the pods' port. */}}
{{- define "penstock.publicService" -}}
{{- $own := last . -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "penstock.metadata" (initial .) | nindent 2 }}
  {{- with $own.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- $behindIngress := dig "ingress" "enabled" false $own }}
  {{- $type := ternary "ClusterIP" $own.service.type $behindIngress }}
  type: {{ $type }}
  {{- if ne $type "ClusterIP" }}
  externalTrafficPolicy: {{ $own.service.externalTrafficPolicy }}
  {{- end }}
  {{- if eq $type "LoadBalancer" }}
  {{- with pick $own.service "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "penstock.selector" (slice . 0 2) | nindent 4 }}
  ports:
    - name: {{ index . 2 }}
      port: {{ $own.port }}
      targetPort: {{ ternary "https" (index . 2) (eq (index . 2) "console") }}
      {{- if $behindIngress }}
      appProtocol: https
      {{- end }}
      {{- if and (ne $type "ClusterIP") $own.service.nodePort }}
      nodePort: {{ $own.service.nodePort }}
      {{- end }}
{{- end }}
