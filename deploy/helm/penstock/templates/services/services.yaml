{{ include "penstock.publicService" (list $ "control-plane" "console" .Values.console) }}
{{- range without (include "penstock.services" . | fromJsonArray) "control-plane" }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "penstock.metadata" (list $ .) | nindent 2 }}
spec:
  selector:
    {{- include "penstock.selector" (list $ .) | nindent 4 }}
  ports:
    - {name: https, port: {{ include "penstock.port" (list $ .) }}, targetPort: https}
{{- end }}
