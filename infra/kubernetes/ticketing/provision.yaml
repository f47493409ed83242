# Migrates the database, and creates the topics and the events. The pod is ready when that has succeeded.
# It is a Deployment, because `apply` cannot change a Job, and a Job that has failed does not try again.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: provision
  labels: { app.kubernetes.io/name: provision }
spec:
  replicas: 1
  # The old pod is stopped first. Unlike with Recreate, the new one does not wait for its end, which a dead node never
  # reports. A lock in the database keeps two migrations apart.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }
  selector:
    matchLabels: { app.kubernetes.io/name: provision }
  template:
    metadata:
      labels: { app.kubernetes.io/name: provision }
    spec:
      serviceAccountName: provision
      initContainers:
        # Does what a manifest cannot say. The arguments are its steps, to which the overlays add.
        - name: provision
          image: seatlog-ticketing
          command: [node, apps/provision/src/kubernetes/main.ts]
          args: [replicas]
          env:
            - { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 10m, memory: 64Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      containers:
        - name: app
          command: [bash, -c]
          # Kubernetes changes the link `..data` when somebody edits the config map, and the loop then runs again.
          args:
            - |
              trap exit TERM
              while true; do
                rm -f /tmp/provisioned
                files=$(readlink "$EVENTS_FOLDER/..data")
                node apps/provision/src/main.ts & wait $! || exit
                touch /tmp/provisioned
                while [[ $(readlink "$EVENTS_FOLDER/..data") == "$files" ]]; do sleep 2 & wait; done
              done
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: provision, key: sasl.jaas.config } }
            - { name: RETRY_FOR_MS, value: 10m }
            - { name: EVENTS_FOLDER, value: /var/lib/seatlog/events }
            - { name: SEATLOG_COMMAND, value: kubectl exec -it deploy/seatlog -- seatlog }
          readinessProbe:
            exec: { command: [test, -e, /tmp/provisioned] }
            periodSeconds: 5
            timeoutSeconds: 5
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: events, mountPath: /var/lib/seatlog/events, readOnly: true }
      volumes:
        - name: events
          configMap: { name: events, optional: true }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: provision
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: provision
rules:
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [booking-api, reservation-worker, seat-projector, outbox-relay, fulfilment]
    verbs: [get]
  - apiGroups: [apps]
    resources: [deployments/scale]
    resourceNames: [booking-api, reservation-worker, seat-projector, outbox-relay, fulfilment]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: provision
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: provision }
subjects: [{ kind: ServiceAccount, name: provision }]
