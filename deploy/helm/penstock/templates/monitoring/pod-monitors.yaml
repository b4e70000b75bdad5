{{- $monitor := .Values.monitoring.podMonitor }}
{{- if $monitor.enabled }}
{{- range include "penstock.components" . | fromJsonArray }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "penstock.metadata" (list $ .) | nindent 2 }}
    {{- with $.Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "penstock.selector" (list $ .) | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      path: {{ ternary "/metrics" "/q/metrics" (eq . "broker") }}
      scheme: {{ ternary "http" "https" (eq . "connectors") }}
      interval: {{ $monitor.interval }}
      {{- if ne . "connectors" }}
      tlsConfig:
        {{- $console := eq . "control-plane" }}
        serverName: {{ ternary $.Values.console.host (include "penstock.host" (list $ .)) $console }}
        {{- if or (not $console) $monitor.consoleUsesCa }}
        ca:
          secret: {name: {{ $.Values.tls.ca.secret | quote }}, key: {{ $.Values.tls.ca.key | quote }}}
        {{- end }}
      {{- end }}
      # The alert rules and dashboards select by job. A pod's name outlives its address.
      relabelings:
        - {action: replace, targetLabel: job, replacement: penstock-{{ . }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- end }}
