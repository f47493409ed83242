-- To change these tables, add a file to this folder. Each file is applied once, in the order of the names.

CREATE TABLE orders (
  id      text PRIMARY KEY,
  buyer   text NOT NULL,
  seats   text[] NOT NULL,
  payment text NOT NULL,
  status  text NOT NULL CHECK (status IN ('CONFIRMED', 'REJECTED', 'CANCELLED'))
);

-- One row for each seat of a confirmed order.
CREATE TABLE tickets (
  order_id text REFERENCES orders DEFERRABLE INITIALLY DEFERRED,
  seat     text,
  PRIMARY KEY (order_id, seat)
);

-- Unique index: this alone makes it impossible to sell a seat twice, even if Redis has lost its locks.
CREATE UNIQUE INDEX one_ticket_per_seat ON tickets (seat);

-- The orders that the worker has processed. If the tables above did not take an order, `refusal` has the reason.
-- Add no constraint here, because every order needs a final status.
CREATE TABLE inbox (
  id      text PRIMARY KEY,
  refusal text
);

-- The decisions that the relay has yet to publish. Unlike jsonb, the type json takes every string.
CREATE TABLE outbox (
  id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  decision json NOT NULL
);
