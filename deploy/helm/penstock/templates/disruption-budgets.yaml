{{- range include "penstock.components" . | fromJsonArray }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "penstock.metadata" (list $ .) | nindent 2 }}
spec:
  maxUnavailable: 1
  {{- if ne . "broker" }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "penstock.selector" (list $ .) | nindent 6 }}
{{- end }}
