-- To change these tables, add a file to this folder. Each file is applied once, in the order of the names.

CREATE TABLE IF NOT EXISTS orders (
  id     text PRIMARY KEY,
  seat   text NOT NULL,
  buyer  text NOT NULL,
  status text NOT NULL CONSTRAINT orders_status_check CHECK (status IN ('CONFIRMED', 'REJECTED'))
);

-- This index alone makes it impossible to sell a seat twice.
CREATE UNIQUE INDEX IF NOT EXISTS one_order_per_seat ON orders (seat) WHERE status = 'CONFIRMED';

-- Orders that the table above has refused. Add no constraint here, because every order needs a final status.
CREATE TABLE IF NOT EXISTS refusals (
  id     text PRIMARY KEY,
  reason text NOT NULL
);

-- Unlike jsonb, the type json takes every string.
CREATE TABLE IF NOT EXISTS outbox (
  id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  decision json NOT NULL
);
