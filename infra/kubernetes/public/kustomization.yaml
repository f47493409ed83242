# A shop on one HTTPS name, with your own PostgreSQL and Redis. docs/kubernetes.md#a-public-shop has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: seatlog
resources: [../ticketing, ingress.yaml]
components: [../brokers, ../secure-brokers]
images:
  - { name: seatlog-ticketing, newName: registry.example.com/seatlog-ticketing, newTag: 0.17.0 }
  - { name: seatlog-broker, newName: registry.example.com/seatlog-broker, newTag: 0.17.0 }
  - { name: seatlog-tools, newName: registry.example.com/seatlog-tools, newTag: 0.17.0 }
configMapGenerator:
  - name: ticketing
    behavior: merge
    literals:
      - SHOP_URL=https://tickets.example.com
      # The header that ends with the buyer's address. It depends on your cluster, and the booking API does not start
      # without it. See docs/kubernetes.md#the-ingress-controller.
      - CLIENT_ADDRESS_HEADER=
      - PUBLIC_SHOP=true
      - SEED_DEMO_EVENT=false
# Every other address for browsers follows from SHOP_URL.
replacements:
  - source: { kind: ConfigMap, name: ticketing, fieldPath: data.SHOP_URL }
    targets:
      - select: { kind: ConfigMap, name: ticketing }
        fieldPaths: [data.MAP_URL, data.PAYMENT_SIMULATOR_PUBLIC_URL]
  - source: { kind: ConfigMap, name: ticketing, fieldPath: data.SHOP_URL, options: { delimiter: /, index: 2 } }
    targets:
      - select: { kind: Ingress }
        fieldPaths: [spec.rules.0.host, spec.tls.0.hosts.0]
