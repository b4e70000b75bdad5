{{- $broker := list $ "broker" -}}
# Gives each node its name. Nodes must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "penstock.metadata" $broker | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "penstock.selector" $broker | nindent 4 }}
  ports:
    - {name: client, port: 4222}
    - {name: routes, port: 6222}
    - {name: peers, port: 6322}
    - {name: metrics, port: 8222}
{{- range $name, $port := include "penstock.listeners" . | fromYaml }}
---
{{ include "penstock.publicService" (list $ "broker" $name (get $.Values $name)) }}
{{- end }}
