apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
spec:
  template:
    spec:
      containers:
        - name: broker
          resources:
            requests: { cpu: 75m, memory: 128Mi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payment-simulator
spec:
  template:
    spec:
      containers:
        - { name: app, image: single-pods }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: provision
spec:
  template:
    spec:
      containers:
        - name: app
          env:
            - { name: KAFKA_SASL_JAAS_CONFIG, $patch: delete }
