# Creates the schema, the topics and the events.
# Kubernetes deletes the finished job, so that the next `kubectl apply` runs it again.
apiVersion: batch/v1
kind: Job
metadata:
  name: provision
spec:
  ttlSecondsAfterFinished: 300
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: app
          command: [node, apps/provision/src/main.ts]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: provision, key: sasl.jaas.config } }
            - { name: REPLICATION_FACTOR, value: '3' }
            - { name: SEED_DEMO_EVENT, value: 'true' }
            - { name: EVENTS_FOLDER, value: /var/lib/seatlog/events }
          volumeMounts:
            - { name: events, mountPath: /var/lib/seatlog/events, readOnly: true }
      volumes:
        # Your event files and their plans: kubectl create configmap events --from-file=events
        - name: events
          configMap: { name: events, optional: true }
