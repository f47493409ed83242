-- Restoring the tables of an earlier release over a database leaves these, with rows that are no longer true.
DROP TABLE IF EXISTS recovery, published_outcomes;

-- One row, which says whether the database is current.
CREATE TABLE recovery (
  is_only_row      boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
  -- No record that has left the outbox has a later timestamp, in milliseconds. Null until a relay has set it after an upgrade.
  published_until  bigint,
  -- How far a relay sets published_until ahead. Above 0 if the brokers give the records timestamps of their own.
  append_margin_ms integer NOT NULL DEFAULT 0,
  -- Names the latest replay.
  replay_id        uuid,
  -- The consumers that have not finished that replay. Nothing acts until it is empty.
  pending          text[] NOT NULL DEFAULT '{}',
  began_at         timestamptz,
  -- When the finished replays ran, oldest first.
  replays          tstzrange[] NOT NULL DEFAULT '{}'
);
-- A database that is in use may still have a relay of an earlier release, which does not keep published_until.
INSERT INTO recovery (published_until)
SELECT CASE WHEN NOT EXISTS (SELECT FROM events) THEN floor(extract(epoch FROM now()) * 1000) END;

-- What payment-events says about the seats of orders. A replay fills it, and empties it afterwards.
CREATE TABLE published_outcomes (
  order_id     uuid NOT NULL,
  -- Empty for a confirmation of release 0.3.0 or older, which names no seats.
  seat_id      text NOT NULL,
  is_confirmed boolean NOT NULL,
  -- Why and when the seat has ended, if it has.
  reason       text,
  ended_at     timestamptz,
  PRIMARY KEY (order_id, seat_id)
);
CREATE INDEX published_outcomes_by_seat ON published_outcomes (seat_id);

-- Which action of an operator on the payment was the latest, among those in the topic shop-changes.
ALTER TABLE payments
  ADD COLUMN edition   integer NOT NULL DEFAULT 0,
  ADD COLUMN edited_at timestamptz;
