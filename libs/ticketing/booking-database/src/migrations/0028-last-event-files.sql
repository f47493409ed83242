-- Each event file as the last start has read it. The next start applies only what differs from it, so that it undoes no
-- later change of the event. Without a row, the start compares the file with the event's editions in shop-changes.
CREATE TABLE last_event_files (
  event_id         text PRIMARY KEY REFERENCES events (id) ON DELETE CASCADE,
  -- The row is valid only while the event has this time. A replay changes it in a database that is being rebuilt.
  event_created_at timestamptz NOT NULL,
  -- Of the event after that start.
  edition          integer NOT NULL,
  details          jsonb NOT NULL,
  -- The three parts of a PackedHall.
  prices           text NOT NULL,
  blocked          text NOT NULL,
  bytes            bytea NOT NULL
);
