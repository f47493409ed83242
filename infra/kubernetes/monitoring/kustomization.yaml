# Needs the Prometheus Operator, and a Grafana that loads dashboards from config maps, as in kube-prometheus-stack.
# Your Prometheus must select the pod monitors and the rule. For kube-prometheus-stack, add its `release` label to them.
# Without Kubernetes, name the scrape jobs seatlog-ticketing and seatlog-kafka, and use the `spec` of alerts.yaml as a
# rule file.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: seatlog
resources: [pod-monitors.yaml, alerts.yaml]
configMapGenerator:
  - name: seatlog-dashboards
    files: [dashboards/ticketing.json, dashboards/kafka.json]
    options:
      disableNameSuffixHash: true
      labels: { grafana_dashboard: '1' }
