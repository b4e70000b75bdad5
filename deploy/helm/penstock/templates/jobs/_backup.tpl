{{/* The pod of a backup or a restore. Takes (list $ ARGUMENTS DATABASE_USER KEY_OF_ITS_PASSWORD). */}}
{{- define "penstock.backupPod" -}}
{{- $ := first . -}}
{{- $self := list $ "backup" -}}
{{- $backup := $.Values.backup -}}
{{- $database := $.Values.database -}}
{{- $values := dict
  "PENSTOCK_ADMIN_ACCOUNT_SERVICE_URL" (include "penstock.url" (list $ "account-service"))
  "PENSTOCK_ADMIN_CA_FILE" (include "penstock.caFile" $)
  "PENSTOCK_ADMIN_BACKUP_LOCATION" ($backup.location | default "/backups/penstock")
  "PENSTOCK_ADMIN_BACKUP_KEEP" (int $backup.keep)
  "PENSTOCK_ADMIN_S3_ENDPOINT" $backup.s3.endpoint
  "PENSTOCK_ADMIN_S3_REGION" $backup.s3.region
  "PENSTOCK_ADMIN_S3_ROLE" ($backup.s3.role | default (ternary "" "environment" (empty $backup.serviceAccountName)))
  "PENSTOCK_ADMIN_DATABASE_USER" (index . 2) -}}
{{- range $key, $wanted := dict "accountService" true "controlPlane" true "billing" $.Values.billing.enabled "keycloak" $backup.keycloak -}}
{{- $url := printf "postgresql://%s/%s?sslmode=%s" (include "penstock.directDatabase" $) (get $database.names $key) $database.sslMode -}}
{{- $_ := set $values (printf "PENSTOCK_ADMIN_DATABASE_%s_URL" (snakecase $key | upper)) (ternary $url "none" $wanted) -}}
{{- end -}}
{{- $secrets := dict
  "PENSTOCK_ADMIN_OPERATOR_SECRET" "operator"
  "PENSTOCK_ADMIN_BACKUP_KEY" "backup-key"
  "PENSTOCK_ADMIN_DATABASE_PASSWORD" (last .) -}}
{{- if not $backup.s3.role -}}
{{- $_ := merge $secrets (dict "PENSTOCK_ADMIN_S3_ACCESS_KEY" "s3-access-key?" "PENSTOCK_ADMIN_S3_SECRET_KEY" "s3-secret-key?") -}}
{{- end -}}
metadata:
  {{- include "penstock.podMetadata" $self | nindent 2 }}
spec:
  {{- include "penstock.pod" $self | nindent 2 }}
  {{- with $backup.serviceAccountName }}
  serviceAccountName: {{ . | quote }}
  {{- end }}
  restartPolicy: Never
  containers:
    - name: backup
      {{- include "penstock.container" (list $ "admin") | nindent 6 }}
      args: {{ index . 1 | toJson }}
      env:
        {{- include "penstock.withExtraEnv" (list $self (include "penstock.env" $values) (include "penstock.secretEnv" (list $ $secrets))) | nindent 8 }}
      resources:
        {{- toYaml $backup.resources | nindent 8 }}
      volumeMounts:
        {{- if $backup.claim }}
        - {name: backups, mountPath: /backups}
        {{- end }}
        {{- include "penstock.mounts" $self | nindent 8 }}
  volumes:
    {{- with $backup.claim }}
    - name: backups
      persistentVolumeClaim:
        claimName: {{ . | quote }}
    {{- end }}
    {{- include "penstock.volumes" $self | nindent 4 }}
{{- end }}

{{/* Not empty if backups are scheduled. */}}
{{- define "penstock.backsUp" -}}
{{- if and .Values.backup.enabled (or .Values.backup.location .Values.backup.claim) }}true{{ end -}}
{{- end }}
