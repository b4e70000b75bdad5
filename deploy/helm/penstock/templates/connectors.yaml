{{- if (.Values.connectors).enabled }}
{{- $self := list $ "connectors" }}
{{- $own := .Values.connectors }}
{{- /* The control plane has a certificate only for its public name. */}}
{{- $values := dict
  "PENSTOCK_PRODUCTION" .Values.production
  "PENSTOCK_JAVA_OPTS" (include "penstock.javaOptions" $self)
  "PENSTOCK_TLS_CA_FILE" (include "penstock.caFile" $)
  "PENSTOCK_TLS_SYSTEM_AUTHORITIES" .Values.tls.systemAuthorities
  "PENSTOCK_BROKER_URLS" (include "penstock.brokerUrls" $)
  "PENSTOCK_CONTROL_PLANE_URL" (include "penstock.publicUrl" $)
  "PENSTOCK_ACCOUNT_SERVICE_URL" (include "penstock.url" (list $ "account-service"))
  "PENSTOCK_CONNECTORS_HTTP_HOST" "0.0.0.0"
  "PENSTOCK_CONNECTORS_MAX_RUNNERS" $own.maxRunners
  "PENSTOCK_CONNECTORS_ALLOW" (join "," $own.allowedNetworks)
  "PENSTOCK_CONNECTORS_DENY" (join "," .Values.controlPlane.deniedNetworks) }}
{{- $secrets := dict
  "PENSTOCK_CONNECTORS_HEARTBEAT_SECRET" "connectors-to-control-plane"
  "PENSTOCK_CONNECTORS_GRANT_SECRET" "connectors-to-account-service" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "penstock.metadata" $self | nindent 2 }}
spec:
  replicas: {{ $own.replicas }}
  # A first worker waits for the control plane and for the console's DNS name.
  progressDeadlineSeconds: 1800
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      {{- include "penstock.selector" $self | nindent 6 }}
  template:
    metadata:
      {{- include "penstock.podMetadata" $self | nindent 6 }}
    spec:
      {{- include "penstock.pod" $self | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.broker.zones.label }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              {{- include "penstock.selector" $self | nindent 14 }}
      containers:
        - name: connectors
          {{- include "penstock.container" $self | nindent 10 }}
          env:
            {{- include "penstock.withExtraEnv" (list $self (include "penstock.env" $values) (include "penstock.secretEnv" (list $ $secrets))) | nindent 12 }}
          ports:
            - {name: metrics, containerPort: 8092}
          livenessProbe:
            httpGet: {port: metrics, path: /q/health/live}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {port: metrics, path: /q/health/ready}
            periodSeconds: 5
            timeoutSeconds: 10
          resources:
            {{- toYaml $own.resources | nindent 12 }}
          volumeMounts:
            {{- include "penstock.mounts" $self | nindent 12 }}
      volumes:
        {{- include "penstock.volumes" $self | nindent 8 }}
{{- end }}
