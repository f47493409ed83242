# Uses the Redis in REDIS_URL instead of a container. It moves no data. In .env:
#   COMPOSE_FILE=docker-compose.yml:infra/own/redis.yml
#   REDIS_URL=rediss://:password@redis.example.com:6380
services:
  redis: { scale: 0 }
  provision:
    environment:
      REDIS_URL: ${REDIS_URL:?set it to the URL of your Redis, or remove infra/own/redis.yml}
      OWN_REDIS: with-overlay
