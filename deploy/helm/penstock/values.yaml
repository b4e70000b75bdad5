# docs/operations/kubernetes.md explains the installation. Values marked "required" have no default.

# Demands three zones, two replicas of each service, verified TLS on every hop and backups. False is for a trial.
production: true
fullnameOverride: ""
clusterDomain: cluster.local

# The Secret with the passwords and shared secrets. deploy/helm/set-up.sh makes it; the chart holds none.
secret: penstock-secrets

images:
  # Such as registry.example.com/mirror.
  registry: ""
  # Default: the chart's appVersion. An image's own tag or digest wins.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
  broker: {repository: penstock/broker, tag: "", digest: ""}
  accountService: {repository: penstock/account-service, tag: "", digest: ""}
  controlPlane: {repository: penstock/control-plane, tag: "", digest: ""}
  billing: {repository: penstock/billing, tag: "", digest: ""}
  connectors: {repository: penstock/connectors, tag: "", digest: ""}
  admin: {repository: penstock/admin, tag: "", digest: ""}

tls:
  # The authorities of the nodes, the services and PostgreSQL, as one PEM bundle.
  ca: {secret: penstock-ca, key: ca.crt}
  # The services also trust the public authorities, as Keycloak and the mail server usually need.
  systemAuthorities: true
  # Secrets of the type kubernetes.io/tls. Default: FULLNAME-public-tls, FULLNAME-control-plane-tls and so on.
  secrets: {public: "", controlPlane: "", broker: "", accountService: "", billing: ""}
  # With an issuerRef such as {kind: ClusterIssuer, name: internal}, cert-manager makes and renews those Secrets.
  certManager:
    # Its authority must keep its key, because nothing updates tls.ca. See examples/authority.yaml.
    internalIssuer: {}
    # An ACME issuer must solve DNS-01.
    publicIssuer: {}

# Networks of the ingress controller and the load balancers. Only they may state a client's address.
trustedProxies: []

# How long the load balancers need to notice that a pod is stopping. Nodes and control planes serve that much longer.
balancerDelaySeconds: 30

# The console and the REST API: behind an Ingress, or else behind a Service of their own.
console:
  host: "" # required
  port: 443
  ingress: {enabled: true, className: "", annotations: {}}
  # Also takes nodePort, loadBalancerClass and loadBalancerSourceRanges, as do the Services below.
  service: {type: LoadBalancer, externalTrafficPolicy: Local, annotations: {}}
  proxyProtocol: false
  # Your own pages, linked from sign-up, help and errors. Each is an https:// or mailto: address.
  links: {support: "", status: "", terms: "", privacy: ""}

# NATS clients.
client:
  host: "" # required
  port: 4222
  service: {type: LoadBalancer, externalTrafficPolicy: Local, annotations: {}}
  proxyProtocol: false

websocket:
  enabled: true
  host: "" # required: the Service or Ingress has an address of its own
  port: 443
  ingress: {enabled: false, className: "", annotations: {}}
  service: {type: LoadBalancer, externalTrafficPolicy: Local, annotations: {}}
  proxyProtocol: false

# Tenants' edge sites.
leafnodes:
  enabled: false
  host: "" # required when enabled
  port: 7422
  service: {type: LoadBalancer, externalTrafficPolicy: Local, annotations: {}}
  proxyProtocol: false

# MQTT clients, over TLS. The WebSocket listener then serves them too, at /mqtt.
mqtt:
  enabled: false
  host: "" # required when enabled
  port: 8883
  service: {type: LoadBalancer, externalTrafficPolicy: Local, annotations: {}}
  proxyProtocol: false

database:
  host: "" # required
  port: 5432
  sslMode: verify-full
  names: {accountService: account_service, controlPlane: control_plane, billing: billing, keycloak: keycloak}

keycloak:
  url: "" # required, such as https://login.example.com

mail:
  host: "" # required
  port: 587
  # starttls, implicit or none.
  tls: starttls
  # With a user, the Secret needs the key mail-password.
  user: ""
  from: "" # required

keys:
  # Who holds the key that wraps the signing keys in the database: secret (its key wrapping-key) or transit.
  wrapping: secret
  # Vault or OpenBao. The token is the Secret's key transit-token, unless tokenFile names a file of an agent.
  transit: {url: "", mount: transit, key: penstock, namespace: "", tokenFile: ""}

# Every workload below also takes nodeSelector, tolerations, affinity and priorityClassName, and podLabels,
# podAnnotations, extraEnv, extraVolumes and extraVolumeMounts.
broker:
  replicas: 3
  # Set it for one upgrade, after the nodes that go have been drained and removed.
  # Only `helm upgrade` refuses fewer replicas without it. `helm template` and Argo CD do not.
  allowFewerReplicas: false
  clusterName: penstock
  # For the nodes' ServiceAccount FULLNAME-broker, such as eks.amazonaws.com/role-arn.
  serviceAccountAnnotations: {}
  zones:
    # Spreads the nodes over at least three zones, and a stream's replicas over different ones.
    required: true
    label: topology.kubernetes.io/zone
    # Lets the init container read its Node. Not needed where Kubernetes copies the zone label to pods.
    readNode: true
  storage: {size: 100Gi, className: ""}
  # The value of a PriorityClass that the chart makes, unless priorityClassName names yours. 0 makes none, which is the
  # default if zones.required or zones.readNode is false.
  # priority: 1000000
  # A node sizes its threads by the CPU request, rounded up. -XX:ActiveProcessorCount=N in javaOptions overrides that.
  resources:
    requests: {cpu: "2", memory: 4Gi}
    limits: {memory: 4Gi}
  # Of the init containers, and of the sidecar that follows changes of the operator's signing keys and runs your commands.
  helperResources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 512Mi}
  jetstream:
    domain: penstock
    # Such as 70GB. Defaults: 3/4 of the volume as it is at the node's start, and a share of the memory.
    maxFile: ""
    maxMemory: ""
    # The percentage of each that accounts on a free plan may fill together, such as "25". Default: 50.
    freePlanPercent: ""
    # How long a node may be offline before its replicas are rebuilt on other nodes. Default: 15m.
    replaceAfter: ""
    # The id that a node's refusal of its store ends with. Only that store is accepted, and no running node restarts.
    adoptStore: ""
    # Encrypts a new store with the Secret's key store-key; previousKey also reads store-key-previous.
    encrypted: false
    previousKey: false
    # An S3 bucket for archived streams, used with the Secret's keys archive-access-key and archive-secret-key.
    # usesCa is true if the endpoint's certificate is from tls.ca, not from a public authority.
    # A role replaces the keys: environment (IRSA or EKS Pod Identity) or instance (the Node's own role).
    # instance needs a metadata hop limit of 2 on the Nodes. Current EKS defaults set 1.
    archive: {endpoint: "", region: "", bucket: "", prefix: "", role: "", usesCa: false}
    extraConfig: ""
  lameDuck: {graceSeconds: 10, durationSeconds: 30}
  # How long a rolling update waits after a node is back, so that it catches up before the next one stops.
  # It must also cover the load balancers' registration of the pod. Kubernetes before 1.34 ignores it.
  minReadySeconds: 30
  # Keep it below the load balancer's idle time-out.
  pingIntervalSeconds: 30
  tlsTimeoutSeconds: 5
  javaOptions: ""
  # Appended to the nodes' configuration. A key that the chart also writes is replaced whole.
  extraConfig: ""

accountService:
  replicas: 3
  resources:
    requests: {cpu: 250m, memory: 768Mi}
    limits: {memory: 768Mi}
  javaOptions: ""

controlPlane:
  replicas: 3
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  javaOptions: ""
  # Public ranges of your own, which tenants' webhooks, connectors and identity providers must not point to.
  deniedNetworks: []

billing:
  enabled: true
  replicas: 3
  resources:
    requests: {cpu: 250m, memory: 768Mi}
    limits: {memory: 768Mi}
  javaOptions: ""
  # A ConfigMap with the key plans.yaml. Default: the catalogue that is shipped.
  catalogConfigMap: ""
  # Reads stripe-secret-key and stripe-webhook-secret from the Secret.
  stripe: false

# The workers that run tenants' connectors. They need the Secret's keys connectors-to-control-plane and
# connectors-to-account-service.
connectors:
  enabled: false
  replicas: 3
  # Runners of each worker. Each account with connectors needs one. Allow 512Mi for each, and 1Gi more.
  maxRunners: 6
  resources:
    requests: {cpu: 500m, memory: 4Gi}
    limits: {memory: 4Gi}
  javaOptions: ""
  # Private ranges that every tenant's connectors may reach.
  allowedNetworks: []

# The hook that creates Keycloak's realm, or brings it to this release's state, before each install and upgrade.
realm:
  enabled: true
  adminUser: admin
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 256Mi}

# The pod of `helm test`.
check:
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 256Mi}

# Backups are scheduled once location or claim is set. Production needs them.
backup:
  enabled: true
  # True installs production without scheduled backups.
  waived: false
  # In UTC.
  schedule: "17 2 * * *"
  suspend: false
  keep: 7
  deadlineSeconds: 21600
  # Either s3://bucket/prefix, or the name of a PersistentVolumeClaim.
  location: ""
  claim: ""
  # A role replaces the Secret's keys s3-access-key and s3-secret-key: environment or instance, as for the archive.
  s3: {endpoint: "", region: "", role: ""}
  # PostgreSQL itself, if database.host is a pooler. Restores and set-up.sh use it too. Defaults: those of database.
  databaseHost: ""
  databasePort: 0
  databaseUser: penstock_backup
  # Whether Keycloak's database is on the same server and belongs in the backup.
  keycloak: true
  # An existing ServiceAccount. Its role is used if the Secret has no S3 keys.
  serviceAccountName: ""
  # Only for `helm template`: renders the Job that restores the backup of this id, or `latest`, as the database's administrator.
  # `mode` is `take-over` when the original installation is gone, or `trial` while it runs on.
  restore: {name: "", mode: "", databaseUser: postgres}
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may reach the console and the nodes' public ports. Default: everybody.
  tenantsFrom: []
  # Peers that may read metrics and the nodes' monitoring pages. Default: nobody.
  metricsFrom: []
  # Egress rules. A workload that has any may reach only DNS, the chart's pods that it calls, and what they allow.
  # Connector workers are always limited in this way, and may also reach public addresses and connectors.allowedNetworks.
  egress: {broker: [], accountService: [], controlPlane: [], billing: [], connectors: [], backup: []}

monitoring:
  # For the PodMonitors and the PrometheusRule, where Prometheus selects them by label.
  labels: {}
  podMonitor:
    enabled: false
    interval: 30s
    # True if the console's certificate is from tls.ca, not from a public authority.
    consoleUsesCa: false
  rules: {enabled: false}
  dashboards:
    enabled: false
    labels: {grafana_dashboard: "1"}
  # An OTLP/HTTP collector for the services' traces.
  traces: {endpoint: "", ratio: 0.1}
