{{- $self := list $ "broker" }}
{{- $broker := .Values.broker }}
{{- $readNode := and $broker.zones.required $broker.zones.readNode }}
{{- $trust := list "trust" "fetch" "--url" (include "penstock.url" (list $ "account-service")) "--ca" (include "penstock.caFile" .) "--into" "/var/lib/penstock/trust" }}
# One StatefulSet for all zones: Kubernetes would update several at once, and the cluster would lose its quorum.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "penstock.metadata" $self | nindent 2 }}
  annotations:
    penstock.io/storage: {{ include "penstock.storage" . | quote }}
spec:
  replicas: {{ $broker.replicas }}
  serviceName: {{ include "penstock.name" $self }}
  # A new cluster forms only once all its nodes run.
  podManagementPolicy: Parallel
  minReadySeconds: {{ $broker.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "penstock.selector" $self | nindent 6 }}
  template:
    metadata:
      {{- include "penstock.podMetadata" $self | nindent 6 }}
        checksum/config: {{ include "penstock.nodeConf" . | sha256sum }}
    spec:
      {{- include "penstock.pod" $self | nindent 6 }}
      serviceAccountName: {{ include "penstock.name" $self }}
      {{- with include "penstock.priorityClass" . }}
      priorityClassName: {{ . }}
      {{- end }}
      terminationGracePeriodSeconds: {{ add (include "penstock.balancerDelay" .) $broker.lameDuck.graceSeconds $broker.lameDuck.durationSeconds 60 }}
      topologySpreadConstraints:
        {{- if $broker.zones.required }}
        # A lost zone counts no pods. The skew lets each other zone keep its share, so that its pods can be replaced.
        - topologyKey: {{ $broker.zones.label }}
          maxSkew: {{ div (add $broker.replicas 2) 3 }}
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              {{- include "penstock.selector" $self | nindent 14 }}
        - topologyKey: {{ $broker.zones.label }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "penstock.selector" $self | nindent 14 }}
        {{- end }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "penstock.selector" $self | nindent 14 }}
      initContainers:
        {{- if $broker.zones.required }}
        - name: zone
          {{- include "penstock.helper" . | nindent 10 }}
            {{- if $readNode }}
            - {name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            {{- end }}
          args:
            - zone
            - --into=/var/lib/penstock/zone.conf
            - --label={{ $broker.zones.label }}
            - --zone=$(POD_ZONE)
            - --node=$(NODE_NAME)
          env:
            - name: POD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ $broker.zones.label }}']"}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        {{- end }}
        - name: trust
          {{- include "penstock.helper" . | nindent 10 }}
          args: {{ toJson $trust }}
        - name: follow-trust
          restartPolicy: Always
          {{- include "penstock.helper" . | nindent 10 }}
          args: {{ concat $trust (list "--every" "30s") | toJson }}
          env:
            - {name: PENSTOCK_JAVA_OPTS, value: {{ include "penstock.commandJavaOptions" . | quote }}}
      containers:
        - name: broker
          {{- include "penstock.container" $self | nindent 10 }}
          args: [-c, /etc/penstock/node/node.conf]
          env:
            {{- include "penstock.withExtraEnv" (list $self (include "penstock.nodeEnv" $)) | nindent 12 }}
          ports:
            {{- range $name, $port := include "penstock.listeners" . | fromYaml }}
            - {name: {{ $name }}, containerPort: {{ $port }}}
            {{- end }}
            - {name: routes, containerPort: 6222}
            - {name: peers, containerPort: 6322}
            - {name: metrics, containerPort: 8222}
          # js-server-only passes during a recovery of any length and on a full or hung disk, where a restart would not help.
          startupProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: "/healthz?js-server-only=1"}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: "/healthz?js-server-only=1"}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          # A full node stays ready: consumers must reach it to drain its streams.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: "/healthz?joined=1"}
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 3
          lifecycle:
            # The node admits clients until the balancers have dropped it, and then enters lame duck mode.
            # It ignores the TERM that follows, and ends by itself.
            preStop:
              exec:
                command: [/bin/sh, -c, "sleep {{ include "penstock.balancerDelay" . }}; kill -USR2 1"]
          resources:
            {{- toYaml $broker.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/penstock}
            - {name: config, mountPath: /etc/penstock/node, readOnly: true}
            - {name: tls, mountPath: /etc/penstock/tls, readOnly: true}
            - {name: public, mountPath: /etc/penstock/public, readOnly: true}
            {{- include "penstock.mounts" $self | nindent 12 }}
      volumes:
        - name: config
          configMap:
            name: {{ include "penstock.name" $self }}
        {{- include "penstock.tlsVolume" (list "tls" (include "penstock.tlsSecret" $self)) | nindent 8 }}
        {{- include "penstock.tlsVolume" (list "public" (include "penstock.tlsSecret" (list $ "public"))) | nindent 8 }}
        {{- if $readNode }}
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 600}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- include "penstock.volumes" $self | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $broker.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $broker.storage.size }}
