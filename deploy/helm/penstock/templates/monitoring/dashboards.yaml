{{- if .Values.monitoring.dashboards.enabled }}
{{- range $path, $content := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "penstock.metadata" (list $ "dashboards" (printf "dashboard-%s" (base $path | trimSuffix ".json"))) | nindent 2 }}
    {{- with $.Values.monitoring.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data:
  {{ include "penstock.name" (list $ (base $path)) }}: {{ toString $content | toJson }}
{{- end }}
{{- end }}
