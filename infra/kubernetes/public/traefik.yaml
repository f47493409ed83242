# For Traefik as the ingress controller. docs/kubernetes.md#the-ingress-controller says how to use this file.
# Kubernetes keeps the pods of a lost node in their Services for 50 s. Traefik then soon tries another pod instead.
apiVersion: traefik.io/v1alpha1
kind: ServersTransport
metadata:
  name: short-connect
spec:
  forwardingTimeouts: { dialTimeout: 500ms }
---
# Traefik repeats only a request that it has not sent, so no order is placed twice. Each attempt may pick the lost
# pod again, so with two pods and four attempts, one request in sixteen would still fail.
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: retry
spec:
  retry: { attempts: 20 }
