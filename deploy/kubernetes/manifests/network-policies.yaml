# Only Gantry's own pods reach the nodes, and only namespaces with the label gantry-monitor=true their admin ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gantry-members
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: gantry}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: gantry}
    - from:
        - namespaceSelector:
            matchLabels: {gantry-monitor: "true"}
      ports: [{port: 7200}, {port: 7300}]
---
# Clients are the pods of this namespace, and of namespaces with the label gantry-client=true.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gantry-clients
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {gantry-client: "true"}
      ports: [{port: 8000}]
