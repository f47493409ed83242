# Puts Caddy on the shop's port, so that the booking API can have several instances. Needs Docker Compose 2.24.4 or later.
#   docker compose -f docker-compose.yml -f infra/scale/compose.yml up --wait --scale booking-api=3
# Do not add this file to a public shop, which has the proxy already.

x-through-proxy: &through-proxy
  environment:
    SEATLOG_TARGET: http://proxy

services:
  # infra/public/compose.yml explains these settings.
  proxy:
    # An exact version, because patch releases of Caddy remove settings.
    image: caddy:2.11.9
    init: true
    restart: unless-stopped
    read_only: true
    tmpfs: [/data]
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ['no-new-privileges:true']
    cpu_shares: 16384
    environment:
      # Any name, without TLS.
      SHOP_HOST: http://
      # Load tests read /metrics.
      HIDDEN_PATHS: /halls/rebuild
      GOGC: '400'
      GOMEMLIMIT: 2600MiB
    ports: ['127.0.0.1:${BOOKING_API_PORT:-8080}:80']
    dns_opt: ['ndots:1']
    volumes: ['./infra/public/Caddyfile:/etc/caddy/Caddyfile:ro']
    deploy: { resources: { limits: { memory: 3g, pids: 128 } } }
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: '3' }
    depends_on:
      booking-api: { condition: service_healthy }

  booking-api:
    ports: !reset []

  stage: *through-proxy
  seatlog: *through-proxy
