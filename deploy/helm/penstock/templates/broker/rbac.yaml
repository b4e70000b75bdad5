{{- $broker := list $ "broker" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "penstock.metadata" $broker | nindent 2 }}
  {{- with .Values.broker.serviceAccountAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- if and .Values.broker.zones.required .Values.broker.zones.readNode }}
{{- $name := printf "%s:%s" .Release.Namespace (include "penstock.name" $broker) }}
---
# Only the init container "zone" gets the token.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "penstock.labels" $broker | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "penstock.labels" $broker | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "penstock.name" $broker }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
