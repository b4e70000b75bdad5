{{- if include "penstock.backsUp" . }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "penstock.metadata" (list $ "backup") | nindent 2 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  timeZone: Etc/UTC
  suspend: {{ .Values.backup.suspend }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: {{ int .Values.backup.deadlineSeconds }}
      template:
        {{- include "penstock.backupPod" (list $ (list "backup" "create") .Values.backup.databaseUser "backup-database") | nindent 8 }}
{{- end }}
