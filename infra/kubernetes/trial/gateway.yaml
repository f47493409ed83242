# `kubectl port-forward` reaches only one pod. This one relays a port to each of the four services that a browser needs.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  labels: { app.kubernetes.io/name: gateway }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: gateway }
  template:
    metadata:
      labels: { app.kubernetes.io/name: gateway }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: app
          image: single-pods
          command: [node, --eval]
          # A connection is ended and never reset, because a reset would also end `kubectl port-forward`.
          args:
            - |
              const services = { 8080: 'booking-api', 8081: 'console', 8082: 'seat-projector', 8084: 'payment-simulator' };
              for (const [port, host] of Object.entries(services)) {
                net.createServer({ noDelay: true }, (browser) => {
                  const service = net.connect({ host, port: 80, noDelay: true });
                  service.on('error', () => {}).on('close', () => browser.end().resume());
                  browser.on('error', () => {}).on('close', () => service.destroy());
                  browser.pipe(service).pipe(browser);
                }).listen(port, '127.0.0.1');
              }
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
