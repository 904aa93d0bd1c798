# Gives each node a name that stays: gantry-node-0.gantry-node and so on.
apiVersion: v1
kind: Service
metadata:
  name: gantry-node
spec:
  clusterIP: None
  # A node becomes ready only after it has found the others.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: node}
  ports:
    - {name: peers, port: 7100}
    - {name: admin, port: 7200}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gantry-node
spec:
  serviceName: gantry-node
  # The settings list every node. Another number here adds or drains none.
  replicas: 3
  # The first start needs all nodes at once.
  podManagementPolicy: Parallel
  # A rolling update would stop one node while another is down. The script `restart` checks the cluster first.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: node}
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
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: node}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: node}
      containers:
        - name: node
          image: gantry
          args: [node, --config, /etc/gantry/node.yaml]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          ports:
            - {name: peers, containerPort: 7100}
            - {name: admin, containerPort: 7200}
          # The admin port demands a certificate, which an httpGet probe cannot show.
          startupProbe:
            exec: {command: [gantry, probe, node, --config, /etc/gantry/node.yaml, --alive]}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          readinessProbe:
            exec: {command: [gantry, probe, node, --config, /etc/gantry/node.yaml]}
            periodSeconds: 5
            timeoutSeconds: 5
          # Not the same as readiness: restarting a node that has lost its peers helps nobody.
          livenessProbe:
            exec: {command: [gantry, probe, node, --config, /etc/gantry/node.yaml, --alive]}
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          # No limit on the processor: a throttled leader misses its heartbeats.
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: settings, mountPath: /etc/gantry/node.yaml, subPathExpr: $(POD_NAME).yaml, readOnly: true}
            - {name: secrets, mountPath: /etc/gantry/keys, readOnly: true}
            - {name: data, mountPath: /var/lib/gantry}
      volumes:
        - name: settings
          configMap: {name: gantry-node}
        - name: secrets
          secret: {secretName: gantry-node, defaultMode: 288} # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gantry-node
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: gantry, app.kubernetes.io/component: node}
