# One PostgreSQL and one Redis, with the settings of docker-compose.yml. Nothing is sold while one of them restarts.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
spec:
  serviceName: postgres
  selector:
    matchLabels: { app.kubernetes.io/name: postgres }
  template:
    metadata:
      labels: { app.kubernetes.io/name: postgres }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        fsGroup: 999
        # Otherwise each start makes the files writable for the group, which PostgreSQL refuses.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: postgres
          image: postgres:18-bookworm
          args: [-c, track_commit_timestamp=on, -c, max_connections=200]
          env:
            - { name: POSTGRES_USER, value: seatlog }
            - name: POSTGRES_PASSWORD
              valueFrom: { secretKeyRef: { name: ticketing, key: POSTGRES_PASSWORD } }
            - { name: POSTGRES_INITDB_ARGS, value: --locale=C.UTF-8 --encoding=UTF8 }
          readinessProbe:
            tcpSocket: { port: 5432 }
            periodSeconds: 2
          resources:
            requests: { cpu: 75m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql }
  # The defaults are written out, because `apply --server-side` would otherwise report a conflict with `apply`.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        volumeMode: Filesystem
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
      status: { phase: Pending }
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
spec:
  selector: { app.kubernetes.io/name: postgres }
  ports: [{ port: 5432 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
spec:
  serviceName: redis
  selector:
    matchLabels: { app.kubernetes.io/name: redis }
  template:
    metadata:
      labels: { app.kubernetes.io/name: redis }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: redis
          image: redis:7.4-bookworm
          args: [--requirepass, $(REDIS_PASSWORD), --appendonly, 'yes', --appendfsync, always, --save, '', --maxmemory, 1gb, --maxmemory-policy, noeviction]
          env:
            - name: REDIS_PASSWORD
              valueFrom: { secretKeyRef: { name: ticketing, key: REDIS_PASSWORD } }
          readinessProbe:
            tcpSocket: { port: 6379 }
            periodSeconds: 2
          resources:
            requests: { cpu: 50m, memory: 64Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  # The defaults are written out, because `apply --server-side` would otherwise report a conflict with `apply`.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        volumeMode: Filesystem
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 5Gi }
      status: { phase: Pending }
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector: { app.kubernetes.io/name: redis }
  ports: [{ port: 6379 }]
