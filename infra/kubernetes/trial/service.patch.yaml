# The brokers of a trial need no login. The small requests leave room for the new pods of an upgrade.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: all
spec:
  template:
    spec:
      containers:
        - name: app
          env:
            - { name: KAFKA_SASL_JAAS_CONFIG, $patch: delete }
          resources:
            requests: { cpu: 40m, memory: 128Mi }
