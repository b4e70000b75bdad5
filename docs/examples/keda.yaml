# Scales the deployment "encoder" on its consumer's lag. Fill in ENDPOINT and ACCOUNT, and store an API token:
#   kubectl create secret generic penstock --from-literal=token="$PENSTOCK_TOKEN"
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: penstock
spec:
  secretTargetRef:
    - parameter: token
      name: penstock
      key: token
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: encoder
spec:
  scaleTargetRef:
    name: encoder
  minReplicaCount: 0
  maxReplicaCount: 20
  fallback: # keeps workers running while the REST API is unavailable
    failureThreshold: 3
    replicas: 2
  triggers:
    - type: metrics-api
      authenticationRef:
        name: penstock
      metadata:
        url: ENDPOINT/v1/accounts/ACCOUNT/streams/VIDEOS/consumers/encoder?include_status=true
        valueLocation: lag_messages
        # A worker's batch must not exceed this, or new workers get nothing. Go and Java take 500 by default.
        targetValue: '10' # messages for each worker
        authMode: bearer
