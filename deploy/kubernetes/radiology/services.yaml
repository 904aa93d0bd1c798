apiVersion: v1
kind: Service
metadata:
  name: gantry-documents
spec:
  selector: {app.kubernetes.io/name: gantry-radiology, app.kubernetes.io/component: documents}
  ports: [{name: s3, port: 9000}]
---
apiVersion: v1
kind: Service
metadata:
  name: gantry-imaging
spec:
  selector: {app.kubernetes.io/name: gantry-radiology, app.kubernetes.io/component: imaging}
  ports: [{name: web, port: 8042}, {name: dicom, port: 11112}]
---
apiVersion: v1
kind: Service
metadata:
  name: gantry-fhir
spec:
  selector: {app.kubernetes.io/name: gantry-radiology, app.kubernetes.io/component: fhir}
  ports: [{name: web, port: 8090}]
---
apiVersion: v1
kind: Service
metadata:
  name: gantry-hl7
spec:
  selector: {app.kubernetes.io/name: gantry-radiology, app.kubernetes.io/component: hl7}
  ports: [{name: mllp, port: 2575}]
---
# The same clients as those of the DynamoDB API.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gantry-radiology
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: gantry-radiology}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {gantry-client: "true"}
      ports: [{port: 9000}, {port: 8042}, {port: 11112}, {port: 8090}, {port: 2575}]
