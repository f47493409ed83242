apiVersion: v1
kind: Service
metadata:
  name: booking-api
spec:
  selector: { app.kubernetes.io/name: booking-api }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: v1
kind: Service
metadata:
  name: seat-projector
spec:
  selector: { app.kubernetes.io/name: seat-projector }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: v1
kind: Service
metadata:
  name: console
spec:
  selector: { app.kubernetes.io/name: console }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: v1
kind: Service
metadata:
  name: event-statistics
spec:
  selector: { app.kubernetes.io/name: event-statistics }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: booking-api
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: booking-api }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: reservation-worker
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: reservation-worker }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: seat-projector
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: seat-projector }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: outbox-relay
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: outbox-relay }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fulfilment
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: fulfilment }
