# Three zones with cert-manager, an ingress controller for the console, a TCP load balancer for NATS, and backups to S3.
images:
  registry: registry.example.com
tls:
  certManager:
    # authority.yaml makes it.
    internalIssuer: {kind: Issuer, name: penstock-ca}
    # It must solve DNS-01: the NATS, WebSocket and MQTT names have no port 80 for HTTP-01.
    publicIssuer: {kind: ClusterIssuer, name: letsencrypt}
trustedProxies: [10.20.0.0/24]
console:
  host: console.example.com
  ingress:
    className: haproxy
    annotations:
      haproxy.org/server-ssl: "true"
      # An import may take ten minutes to answer.
      haproxy.org/timeout-server: 10m
client:
  host: nats.example.com
  # Have the load balancers preserve clients' addresses, or set proxyProtocol.
websocket:
  host: ws.example.com
mqtt:
  enabled: true
  host: mqtt.example.com
database:
  host: db.example.com
keycloak:
  url: https://login.example.com
mail:
  host: smtp.example.com
  user: penstock
  from: Penstock <hello@example.com>
broker:
  storage: {size: 200Gi, className: zonal}
backup:
  enabled: true
  location: s3://example-backups/penstock
  s3: {region: eu-central-1}
networkPolicy:
  metricsFrom:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
monitoring:
  podMonitor: {enabled: true}
  rules: {enabled: true}
  dashboards: {enabled: true}
