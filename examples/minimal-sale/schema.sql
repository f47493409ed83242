CREATE SCHEMA IF NOT EXISTS minimal_sale;

CREATE TABLE IF NOT EXISTS minimal_sale.orders (
  id     text PRIMARY KEY,
  seat   text NOT NULL,
  status text NOT NULL CHECK (status IN ('CONFIRMED', 'REJECTED'))
);

-- This index alone makes it impossible to sell a seat twice.
CREATE UNIQUE INDEX IF NOT EXISTS one_order_per_seat ON minimal_sale.orders (seat) WHERE status = 'CONFIRMED';

-- Messages that a transaction has decided on, and that the relay has yet to publish.
CREATE TABLE IF NOT EXISTS minimal_sale.outbox (
  id      bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  message jsonb NOT NULL
);
