{{- range include "penstock.services" . | fromJsonArray }}
{{- $self := list $ . }}
{{- $own := get $.Values (include "penstock.key" $self) }}
{{- $settings := merge (include (printf "penstock.settings.%s" .) $ | fromYaml) (include "penstock.settings.common" $self | fromYaml) }}
{{- with $settings.Error }}{{ fail . }}{{ end }}
{{- /* Only the control plane is behind a load balancer. */}}
{{- $delay := ternary (include "penstock.balancerDelay" $ | int) 0 (eq . "control-plane") }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "penstock.metadata" $self | nindent 2 }}
spec:
  replicas: {{ $own.replicas }}
  {{- with $delay }}
  minReadySeconds: {{ . }}
  {{- end }}
  # As long as the start-up probe allows. Helm and kubectl would report a failed rollout after ten minutes.
  progressDeadlineSeconds: {{ add $delay 1800 }}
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
      terminationGracePeriodSeconds: {{ add $delay 30 }}
      topologySpreadConstraints:
        # A lost zone's Nodes are tainted, so its replicas may be replaced in the other zones.
        - topologyKey: {{ $.Values.broker.zones.label }}
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" $.Values.broker.zones.required }}
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              {{- include "penstock.selector" $self | nindent 14 }}
      containers:
        - name: {{ . }}
          {{- include "penstock.container" $self | nindent 10 }}
          env:
            {{- $values := include "penstock.env" $settings.values }}
            {{- range $settings.cleared }}
            {{- $values = printf "%s\n- {name: %s, value: ''}" $values . }}
            {{- end }}
            {{- include "penstock.withExtraEnv" (list $self $values (include "penstock.secretEnv" (list $ $settings.secrets))) | nindent 12 }}
          ports:
            - {name: https, containerPort: {{ include "penstock.port" $self }}}
            - {name: metrics, containerPort: {{ include "penstock.metricsPort" $self }}}
          # Migrations run before the listener opens, so the start may take half an hour.
          startupProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: /q/health/live}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          livenessProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: /q/health/live}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: /q/health/ready}
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 3
          {{- with $delay }}
          # The pod must stay ready meanwhile: kube-proxy forwards to a stopping pod only while it is.
          lifecycle:
            preStop:
              exec:
                command: [/bin/sh, -c, "sleep {{ . }}"]
          {{- end }}
          resources:
            {{- toYaml $own.resources | nindent 12 }}
          volumeMounts:
            - {name: tls, mountPath: /etc/penstock/tls, readOnly: true}
            {{- if $settings.keyFile }}
            - {name: keys, mountPath: /etc/penstock/keys, readOnly: true}
            {{- end }}
            {{- if $settings.catalog }}
            - {name: catalog, mountPath: /etc/penstock/catalog, readOnly: true}
            {{- end }}
            {{- include "penstock.mounts" $self | nindent 12 }}
      volumes:
        {{- include "penstock.tlsVolume" (list "tls" (include "penstock.tlsSecret" $self)) | nindent 8 }}
        {{- with $settings.keyFile }}
        - name: keys
          secret:
            secretName: {{ $.Values.secret | quote }}
            defaultMode: 288 # 0440
            items:
              - {key: {{ . }}, path: {{ . }}}
        {{- end }}
        {{- with $settings.catalog }}
        - name: catalog
          configMap:
            name: {{ . | quote }}
        {{- end }}
        {{- include "penstock.volumes" $self | nindent 8 }}
{{- end }}
