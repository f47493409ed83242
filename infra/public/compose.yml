# Puts the shop on one HTTPS name. See docs/deployment.md#a-public-shop. Needs Docker Compose 2.24.4 or later.
#   COMPOSE_FILE=docker-compose.yml:infra/public/compose.yml

x-public: &public
  PUBLIC_SHOP: ${PUBLIC_SHOP:-true}
  SHOP_URL: &shop-url https://${SHOP_HOST:?set it to the name of the shop, such as tickets.example.com}

x-console-url: &console-url https://${SHOP_HOST}:8443

services:
  proxy:
    # An exact version, because patch releases of Caddy remove settings.
    image: caddy:2.11.9
    init: true
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ['no-new-privileges:true']
    # As much as the booking API. With less, a crowd waits in the proxy, where the API cannot see or refuse it.
    cpu_shares: 16384
    environment:
      SHOP_HOST: ${SHOP_HOST}
      # TLS handshakes leave much garbage. Caddy collects it less often, until its memory is close to the limit below.
      GOGC: '400'
      GOMEMLIMIT: 2600MiB
    # IPv4 only. Unless its network has IPv6, Docker would replace the addresses of those buyers by one of its own.
    ports: ['0.0.0.0:80:80', '0.0.0.0:443:443', '0.0.0.0:8443:8443']
    # With this option, Docker does not ask other servers for the name of a stopped service. All requests would wait for that.
    dns_opt: ['ndots:1']
    volumes: ['./infra/public/Caddyfile:/etc/caddy/Caddyfile:ro', 'certificates:/data']
    # A connection takes about 45 KiB, and a request in flight 65 KiB more. 15,000 live seat maps thus take 1.6 GiB.
    deploy: { resources: { limits: { memory: 3g, pids: 128 } } }
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: '3' }
    # Caddy listens on port 443 (1BB). `seatlog doctor` also checks its certificate.
    healthcheck:
      test: [CMD, grep, -qs, ':01BB 0*:0000 0A', /proc/net/tcp, /proc/net/tcp6]
      interval: 60s
      timeout: 30s
      retries: 3
      start_period: 30m
      start_interval: 2s
    depends_on:
      booking-api: { condition: service_healthy }

  backup: { scale: 1 }

  # Only the proxy has ports, because the API trusts the header with the buyer's address.
  booking-api:
    ports: !reset []
    environment:
      <<: *public
      MAP_URL: *shop-url
      CLIENT_ADDRESS_HEADER: x-forwarded-for
      # Buyers cannot open the console, so their tickets do not link to it.
      CONSOLE_URL: !reset null
      SEATLOG_LAB: !reset null

  fulfilment:
    environment: *public

  seat-projector:
    ports: !reset []
    environment:
      SHOP_URL: *shop-url

  event-statistics:
    ports: !reset []

  payment-simulator:
    ports: !reset []
    environment:
      PAYMENT_SIMULATOR_PUBLIC_URL: https://${SHOP_HOST}/simulated-bank

  console:
    ports: !reset []
    environment:
      <<: *public
      CONSOLE_URL: *console-url
      PUBLIC_MAP_URL: *shop-url
      PROTECT_CONSOLE: 'true'
      SEATLOG_LAB: !reset null
      STAGE_URL: !reset null

  # There is no control room: the stage does not run, and the brokers and workers have no stagehand.
  stage: { scale: 0 }
  # The brokers have no login, so they leave the network of the proxy.
  broker-1:
    command: !reset null
    ports: !reset []
    networks: !override [stores]
  broker-2:
    command: !reset null
    ports: !reset []
    networks: !override [stores]
  broker-3:
    command: !reset null
    ports: !reset []
    networks: !override [stores]
  reservation-worker: { command: [node, --enable-source-maps, apps/reservation-worker/dist/main.js] }

  seatlog:
    environment:
      <<: *public
      CLIENT_ADDRESS_HEADER: x-forwarded-for
      PROTECT_CONSOLE: 'true'
      SEATLOG_LAB: !reset null
      STAGE_URL: !reset null
      STAGE_FOLDER: !reset null
      BACKUP_FOLDER: backups
      SHOP_PROXY: proxy

  provision:
    environment:
      <<: *public
      CONSOLE_URL: *console-url
      SEED_DEMO_EVENT: 'false'
      # Provisioning warns if one of the variables that this file overrides is set.
      IGNORED_BY_OVERLAY: >-
        ${CLIENT_ADDRESS_HEADER:+CLIENT_ADDRESS_HEADER} ${PROTECT_CONSOLE:+PROTECT_CONSOLE}
        ${SEATLOG_LAB:+SEATLOG_LAB} ${SEED_DEMO_EVENT:+SEED_DEMO_EVENT}
    # Replaces the volume with which docker-compose.yml refuses SHOP_HOST.
    volumes: ['secrets:/var/lib/seatlog/secrets']

volumes:
  certificates:
