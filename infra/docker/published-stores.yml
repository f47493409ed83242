# Publishes PostgreSQL and Redis on this machine, for the smoke sale, psql and redis-cli:
#   docker compose -f docker-compose.yml -f infra/docker/published-stores.yml up
# The password of each is in a file of its name:
#   docker compose exec postgres cat /var/lib/seatlog/passwords/postgres
services:
  postgres:
    ports: ['127.0.0.1:${POSTGRES_PORT:-5432}:5432']
    networks: [published]
  redis:
    ports: ['127.0.0.1:${REDIS_PORT:-6379}:6379']
    networks: [published]

# Docker publishes no port of an internal network, such as `stores`.
networks:
  published:
