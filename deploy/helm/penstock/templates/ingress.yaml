{{- range $name, $component := dict "console" "control-plane" "websocket" "broker" }}
{{- $own := get $.Values $name }}
{{- if and (dig "enabled" true $own) $own.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "penstock.metadata" (list $ $component $name) | nindent 2 }}
  {{- with $own.ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $own.ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  tls:
    - hosts: [{{ $own.host | quote }}]
      secretName: {{ include "penstock.tlsSecret" (list $ (ternary "control-plane" "public" (eq $name "console"))) | quote }}
  rules:
    - host: {{ $own.host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "penstock.name" (list $ $name) }}
                port:
                  name: {{ $name }}
{{- end }}
{{- end }}
