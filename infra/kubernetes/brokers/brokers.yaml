# Each node is a broker and a controller. Every record is on all three, so any one can fail.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
  labels: { app.kubernetes.io/name: broker, app.kubernetes.io/part-of: seatlog }
spec:
  replicas: 3
  serviceName: broker
  # No node is ready without a second one.
  podManagementPolicy: Parallel
  # The clients need a moment to find the node again, before the next one stops.
  minReadySeconds: 5
  selector:
    matchLabels: { app.kubernetes.io/name: broker }
  template:
    metadata:
      labels: { app.kubernetes.io/name: broker, app.kubernetes.io/part-of: seatlog }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # 60 s for the hook below, and 30 s for the shutdown.
      terminationGracePeriodSeconds: 100
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # A lost node can take a pod of the cluster's DNS with it. Each query to that pod would otherwise wait for 5 s.
      dnsConfig:
        options: [{ name: timeout, value: '1' }, { name: attempts, value: '5' }]
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: broker }
      # Not a second constraint, because the scheduler would then ignore both on nodes that have no zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: broker }
      containers:
        - name: broker
          image: seatlog-broker
          envFrom:
            - configMapRef: { name: broker }
          env:
            - name: KAFKA_NODE_ID
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.namespace } }
            - name: KAFKA_ADVERTISED_LISTENERS
              value: CLIENT://broker-$(KAFKA_NODE_ID).broker:9092,INTERNAL://broker-$(KAFKA_NODE_ID).broker:9094
          ports:
            - { name: metrics, containerPort: 9404 }
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            timeoutSeconds: 10
          # A node is ready when it is in sync in all its partitions. A rolling restart and a drain wait for that.
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
          # A second `apply` during a rolling restart stops the last node again, even while another one is down.
          lifecycle:
            preStop:
              exec:
                command:
                  - timeout
                  - '60'
                  - bash
                  - -c
                  - |
                    for node in 0 1 2; do
                      ((node == KAFKA_NODE_ID)) && continue
                      until timeout 3 bash health-check.sh "http://broker-$node.broker.$POD_NAMESPACE.svc:9404/readyz"; do sleep 1; done
                    done
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/seatlog/broker }
  # The defaults are written out, because `apply --server-side` would otherwise report a conflict with `apply`.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        volumeMode: Filesystem
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
      status: { phase: Pending }
---
apiVersion: v1
kind: Service
metadata:
  name: broker
  labels: { app.kubernetes.io/part-of: seatlog }
spec:
  clusterIP: None
  # The nodes must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: broker }
  ports:
    - { name: kafka, port: 9092 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: broker
  labels: { app.kubernetes.io/part-of: seatlog }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: broker }
