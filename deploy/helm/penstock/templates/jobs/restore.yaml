{{- with .Values.backup.restore.name }}
{{- $arguments := concat (list "backup" "restore") (ternary list (list (printf "--backup=%s" .)) (eq . "latest")) }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "penstock.metadata" (list $ "backup" "restore") | nindent 2 }}
spec:
  backoffLimit: 0
  template:
    {{- include "penstock.backupPod" (list $ $arguments $.Values.backup.restore.databaseUser "restore-database") | nindent 4 }}
{{- end }}
