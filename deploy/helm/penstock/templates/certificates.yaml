{{- range $name, $spec := include "penstock.certificates" . | fromYaml }}
{{- if $spec.issuerRef }}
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
{{- end }}
