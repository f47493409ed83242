-- A small copy of each hall, so that a service starts without reading the rows of all seats. Any row can be deleted,
-- because the next reader packs the hall again.
CREATE TABLE packed_halls (
  event_id    text PRIMARY KEY REFERENCES events (id) ON DELETE CASCADE,
  -- The row is valid only while the event has this revision.
  revision    bigint NOT NULL,
  -- Includes blocked seats.
  seats       integer NOT NULL,
  -- The three parts of a PackedHall.
  prices      text NOT NULL,
  blocked     text NOT NULL,
  bytes       bytea NOT NULL,
  -- Hash of the hall of an event file that would change nothing. Null if no such file is known.
  file_digest text
);
