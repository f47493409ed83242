# An Ingress cannot hide a path, so this one lists all that are public. /metrics, /health and /lab are not among them.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  labels: { app.kubernetes.io/name: shop, app.kubernetes.io/part-of: seatlog }
  # The links to tickets have their token in the path, so the controller must not log requests.
  # ingress-nginx also needs `error-log-path: /dev/null` in its ConfigMap.
  annotations:
    nginx.ingress.kubernetes.io/enable-access-log: 'false'
    traefik.ingress.kubernetes.io/router.observability.accesslogs: 'false'
spec:
  # Name the class of your ingress controller, unless `kubectl get ingressclass` shows a default one. On GKE, name none.
  # ingressClassName: traefik
  tls:
    - { hosts: [from-shop-url], secretName: shop-tls }
  rules:
    - host: from-shop-url
      http:
        paths:
          - { path: /, pathType: Exact, backend: { service: { name: booking-api, port: { name: http } } } }
          # Some releases of ingress-nginx refuse a dot in an Exact path.
          - { path: /shop.json, pathType: ImplementationSpecific, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /docs-json, pathType: Exact, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /admission, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /assets, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /docs, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /door, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /events, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /hall, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /orders, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /reservations, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /session, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /ticket-links, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /tickets, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /waiting-room, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /webhooks, pathType: Prefix, backend: { service: { name: booking-api, port: { name: http } } } }
          - { path: /halls, pathType: Prefix, backend: { service: { name: seat-projector, port: { name: http } } } }
          # Only the console may rebuild the seat map. The booking API has no such route, and refuses the request.
          - { path: /halls/rebuild, pathType: Exact, backend: { service: { name: booking-api, port: { name: http } } } }
          # The page for 3-D Secure of test events.
          - { path: /challenge, pathType: Prefix, backend: { service: { name: payment-simulator, port: { name: http } } } }
