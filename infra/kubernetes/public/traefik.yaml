# For Traefik. docs/reference/kubernetes.md#retries-in-the-ingress-controller says how to use this file.
# Kubernetes keeps the pods of a lost node in their Services for 50 s. Traefik then soon tries another pod instead.
apiVersion: traefik.io/v1alpha1
kind: ServersTransport
metadata:
  name: short-connect
spec:
  # A transport inherits nothing from Traefik's default one, and would keep only two connections to a pod.
  maxIdleConnsPerHost: 1024
  # The API closes a connection after 10 s without a first request, and an order that is sent at that moment would fail.
  forwardingTimeouts: { dialTimeout: 500ms, idleConnTimeout: 5s }
---
# Traefik repeats only a request that it has not sent, so no order is placed twice. Each attempt may pick the lost
# pod again, so with two pods and four attempts, one request in sixteen would still fail.
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: retry
spec:
  retry: { attempts: 20 }
