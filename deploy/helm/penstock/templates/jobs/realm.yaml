{{- if .Values.realm.enabled }}
{{- $self := list $ "realm" }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "penstock.metadata" $self | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 1
  template:
    metadata:
      {{- include "penstock.podMetadata" $self | nindent 6 }}
    spec:
      {{- include "penstock.pod" $self | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: realm
          {{- include "penstock.container" (list $ "admin") | nindent 10 }}
          args:
            - realm
            - apply
            - {{ printf "--url=%s" (trimSuffix "/" .Values.keycloak.url) | quote }}
            - --public-url={{ include "penstock.publicUrl" . }}
            - --ca={{ include "penstock.caFile" . }}
          env:
            {{- $values := include "penstock.env" (dict
              "PENSTOCK_KEYCLOAK_ADMIN_USER" .Values.realm.adminUser
              "PENSTOCK_TLS_SYSTEM_AUTHORITIES" .Values.tls.systemAuthorities) }}
            {{- $secrets := include "penstock.secretEnv" (list $ (dict
              "PENSTOCK_KEYCLOAK_ADMIN_PASSWORD" "keycloak-admin"
              "PENSTOCK_CONSOLE_CLIENT_SECRET" "console-client"
              "PENSTOCK_CONTROL_PLANE_CLIENT_SECRET" "control-plane-client")) }}
            {{- include "penstock.withExtraEnv" (list $self $values $secrets) | nindent 12 }}
          resources:
            {{- toYaml .Values.realm.resources | nindent 12 }}
          volumeMounts:
            {{- include "penstock.mounts" $self | nindent 12 }}
      volumes:
        {{- include "penstock.volumes" $self | nindent 8 }}
{{- end }}
