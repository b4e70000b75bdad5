# Additions to production.yaml for the AWS Load Balancer Controller, whose balancers are private by default.
console:
  ingress:
    className: alb
    annotations:
      # The balancer ignores the Ingress's Secret, and looks in AWS Certificate Manager for a certificate of console.host.
      alb.ingress.kubernetes.io/listen-ports: '[{"HTTPS": 443}]'
      alb.ingress.kubernetes.io/scheme: internet-facing
      alb.ingress.kubernetes.io/target-type: ip
      alb.ingress.kubernetes.io/backend-protocol: HTTPS
      alb.ingress.kubernetes.io/ssl-policy: ELBSecurityPolicy-TLS13-1-2-2021-06
      alb.ingress.kubernetes.io/healthcheck-path: /q/health/ready
      # An import may take ten minutes to answer.
      alb.ingress.kubernetes.io/load-balancer-attributes: idle_timeout.timeout_seconds=600
client:
  service: &network-balancer
    annotations:
      service.beta.kubernetes.io/aws-load-balancer-type: external
      service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
      service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
      # With IP targets, nodes would otherwise see the balancer's address in place of the client's.
      service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: preserve_client_ip.enabled=true
websocket:
  service: *network-balancer
mqtt:
  service: *network-balancer
leafnodes:
  service: *network-balancer
