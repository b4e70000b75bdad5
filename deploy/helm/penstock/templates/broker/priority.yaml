{{- with include "penstock.priorityClass" . }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ . }}
  labels:
    {{- include "penstock.labels" (list $ "broker") | nindent 4 }}
value: {{ include "penstock.priority" $ }}
description: A broker's volume ties it to one zone, so other pods must make room for it.
{{- end }}
