# The internalIssuer of production.yaml, for `kubectl apply`.
apiVersion: v1
kind: Namespace
metadata:
  name: penstock
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: penstock-self-signed, namespace: penstock}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: penstock-authority, namespace: penstock}
spec:
  isCA: true
  commonName: Penstock internal authority
  secretName: penstock-authority
  issuerRef: {kind: Issuer, name: penstock-self-signed}
  # By default the authority would last 90 days and get a new key on day 60, which the Secret penstock-ca would not trust.
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: penstock-ca, namespace: penstock}
spec:
  ca: {secretName: penstock-authority}
