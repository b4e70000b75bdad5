{{- /* After --reuse-values from 0.4.0, the values have no "check". */}}
{{- $_ := set .Values "check" (.Values.check | default (pick .Values.realm "resources")) }}
{{- $self := list $ "check" }}
# A Pod that stays until the next test, because "helm test --logs" reads neither Jobs nor deleted Pods.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "penstock.name" $self }}
  namespace: {{ .Release.Namespace | quote }}
  {{- include "penstock.podMetadata" $self | nindent 2 }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "penstock.pod" $self | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: check
      {{- include "penstock.container" (list $ "admin") | nindent 6 }}
      args:
        - check
        - {{ printf "--url=%s" (trimSuffix "/" .Values.keycloak.url) | quote }}
        - --public-url={{ include "penstock.publicUrl" . }}
        - --ca={{ include "penstock.caFile" . }}
        - --replicas={{ min 3 .Values.broker.replicas }}
        {{- if not .Values.billing.enabled }}
        - --without-billing
        {{- end }}
      env:
        {{- $values := include "penstock.env" (dict "PENSTOCK_JAVA_OPTS" (include "penstock.commandJavaOptions" .)) }}
        {{- $secrets := include "penstock.secretEnv" (list $ (dict "PENSTOCK_CONTROL_PLANE_CLIENT_SECRET" "control-plane-client")) }}
        {{- include "penstock.withExtraEnv" (list $self $values $secrets) | nindent 8 }}
      resources:
        {{- toYaml (.Values.check.resources | default .Values.realm.resources) | nindent 8 }}
      volumeMounts:
        {{- include "penstock.mounts" $self | nindent 8 }}
  volumes:
    {{- include "penstock.volumes" $self | nindent 4 }}
