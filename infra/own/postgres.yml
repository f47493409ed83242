# Uses the PostgreSQL in DATABASE_URL instead of a container. It moves no data. In .env:
#   COMPOSE_FILE=docker-compose.yml:infra/own/postgres.yml
#   DATABASE_URL=postgres://shop:password@db.example.com/shop?sslmode=verify-full
services:
  postgres: { scale: 0 }
  provision:
    environment:
      DATABASE_URL: ${DATABASE_URL:?set it to the URL of your PostgreSQL, or remove infra/own/postgres.yml}
      OWN_POSTGRES: with-overlay
