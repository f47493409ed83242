-- The files with which `seatlog events apply` has left an event in agreement. A start applies an edit of such a file, as
-- long as the event still has this revision.
CREATE TABLE applied_event_files (
  event_id         text NOT NULL REFERENCES events (id) ON DELETE CASCADE,
  path             text NOT NULL,
  -- The row is valid only while the event has this time. A replay changes it in a database that is being rebuilt.
  event_created_at timestamptz NOT NULL,
  revision         integer NOT NULL,
  PRIMARY KEY (event_id, path)
);

-- The event files of the last start, which `seatlog doctor` compares with their events.
CREATE TABLE start_files (
  path text PRIMARY KEY
);
