# The endpoint of clients: https://gantry:8000
apiVersion: v1
kind: Service
metadata:
  name: gantry
spec:
  selector: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
  ports:
    - {name: api, port: 8000}
---
apiVersion: v1
kind: Service
metadata:
  name: gantry-coordinator
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
  ports:
    - {name: admin, port: 7300}
---
# Coordinators keep no items. But each has a name of its own, and an audit trail under that name.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gantry-coordinator
spec:
  serviceName: gantry-coordinator
  replicas: 2
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
      containers:
        - name: coordinator
          image: gantry
          args: [coordinator, --config, /etc/gantry/coordinator.yaml]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # For commands that an operator runs in the pod.
            - {name: AWS_CA_BUNDLE, value: /etc/gantry/keys/authority.pem}
          ports:
            - {name: api, containerPort: 8000}
            - {name: admin, containerPort: 7300}
          # The API's health pages need neither a certificate nor a signature.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: api, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {scheme: HTTPS, port: api, path: /healthz}
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          # The Service sends new connections for a moment after the pod was told to end.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: settings, mountPath: /etc/gantry/coordinator.yaml, subPathExpr: $(POD_NAME).yaml, readOnly: true}
            - {name: secrets, mountPath: /etc/gantry/keys, readOnly: true}
            - {name: data, mountPath: /var/lib/gantry}
      volumes:
        - name: settings
          configMap: {name: gantry-coordinator}
        - name: secrets
          secret: {secretName: gantry-coordinator, defaultMode: 288} # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gantry-coordinator
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: coordinator}
