# Adds Prometheus (http://localhost:9090) with the alert rules, and Grafana (http://localhost:3000) with the dashboards.
# Append it to COMPOSE_FILE in .env, after the overlays that you have:
#   COMPOSE_FILE=docker-compose.yml:infra/monitoring/compose.yml

x-monitor: &monitor
  init: true
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  deploy: { resources: { limits: { memory: 1g, pids: 256 } } }
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: '3' }

services:
  prometheus:
    <<: *monitor
    image: prom/prometheus:v3.5.0
    # The rules are a resource of Kubernetes, whose `spec` is an ordinary rule file.
    entrypoint: [sh, -c]
    command:
      - >-
        sed '1,/^spec:/d' /etc/seatlog/alerts.yaml > /tmp/alerts.yaml &&
        exec prometheus --config.file=/etc/seatlog/prometheus.yml --storage.tsdb.path=/prometheus
    ports: ['127.0.0.1:${PROMETHEUS_PORT:-9090}:9090']
    volumes:
      - ./infra/monitoring/prometheus.yml:/etc/seatlog/prometheus.yml:ro
      - ./infra/kubernetes/monitoring/alerts.yaml:/etc/seatlog/alerts.yaml:ro
      - prometheus-data:/prometheus
    # The brokers of a public shop are only in the second one.
    networks: [default, stores]
    configs: [{ source: monitored-brokers, target: /etc/seatlog/brokers.yml }]

  grafana:
    <<: *monitor
    image: grafana/grafana:12.1.0
    # Whoever can reach the port may look, and nobody can sign in to change something.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_BASIC_ENABLED: 'false'
      GF_AUTH_DISABLE_LOGIN_FORM: 'true'
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/seatlog/dashboards/ticketing.json
    ports: ['127.0.0.1:${GRAFANA_PORT:-3000}:3000']
    volumes:
      - ./infra/monitoring/grafana-datasource.yml:/etc/grafana/provisioning/datasources/seatlog.yml:ro
      - ./infra/monitoring/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/seatlog.yml:ro
      - ./infra/kubernetes/monitoring/dashboards:/etc/seatlog/dashboards:ro

volumes:
  prometheus-data:
