apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
spec:
  template:
    spec:
      containers:
        - name: broker
          # broker-names.patch.yaml explains these names. The first two entries keep their place before those that use them.
          env:
            - name: KAFKA_NODE_ID
            - name: POD_NAMESPACE
            - name: KAFKA_ADVERTISED_LISTENERS
              value: CLIENT://broker-$(KAFKA_NODE_ID).broker.$(POD_NAMESPACE).svc:9092,INTERNAL://broker-$(KAFKA_NODE_ID).broker.$(POD_NAMESPACE).svc:9094
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@broker-0.broker.$(POD_NAMESPACE).svc:9093,1@broker-1.broker.$(POD_NAMESPACE).svc:9093,2@broker-2.broker.$(POD_NAMESPACE).svc:9093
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
