# For Traefik as the ingress controller. docs/kubernetes.md#the-ingress-controller says how to use this file.
# Kubernetes keeps the pods of a lost node in their Services for 50 s. Traefik then soon tries another pod instead.
apiVersion: traefik.io/v1alpha1
kind: ServersTransport
metadata:
  name: short-connect
spec:
  forwardingTimeouts: { dialTimeout: 1s }
---
# Traefik repeats only a request that it has not sent, so no order is placed twice.
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: retry
spec:
  retry: { attempts: 4 }
