# Settings of single services that replace those of the other patches.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: booking-api
spec:
  template:
    spec:
      containers:
        - name: app
          # A new pod waits for its stores. Afterwards it stays in the Service without them, because the door and the
          # tickets work while Redis or the brokers are down. Orders then get 503 from the API itself.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
          readinessProbe:
            httpGet: { path: /health/live, port: http }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seat-projector
spec:
  template:
    spec:
      containers:
        - name: app
          # A sold-out hall of 100,000 seats takes a little more than 512 MiB.
          resources:
            limits: { memory: 1Gi }
