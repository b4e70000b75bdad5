{{- with .Values.backup.restore.name }}
{{- $arguments := concat (list "backup" "restore") (ternary list (list (printf "--backup=%s" .)) (eq . "latest")) }}
{{- with $.Values.backup.restore.mode }}
{{- $arguments = append $arguments (printf "--%s" .) }}
{{- end }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "penstock.metadata" (list $ "backup" "restore") | nindent 2 }}
spec:
  # A starting broker may displace the pod, or a service may restart under it. The next pod goes on where it ended.
  backoffLimit: 2
  template:
    {{- include "penstock.backupPod" (list $ $arguments $.Values.backup.restore.databaseUser "restore-database") | nindent 4 }}
{{- end }}
