# Replaces the short names of ../brokers. `.broker` is a public domain, so while a pod has no address, the resolver would
# ask the internet for `broker-0.broker`, and a trial has no TLS to refuse a stranger. A config map cannot have these
# values, because Kubernetes fills in the namespace only here.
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
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.namespace } }
            - name: BROKERS
              value: broker-0.broker.$(POD_NAMESPACE).svc:9092,broker-1.broker.$(POD_NAMESPACE).svc:9092,broker-2.broker.$(POD_NAMESPACE).svc:9092
            - name: BROKER_HTTP_URLS
              value: http://broker-0.broker.$(POD_NAMESPACE).svc:9404,http://broker-1.broker.$(POD_NAMESPACE).svc:9404,http://broker-2.broker.$(POD_NAMESPACE).svc:9404
