ALTER TABLE events
  ADD COLUMN time_zone           text NOT NULL DEFAULT 'UTC',
  -- {"name": ..., "address": ...}
  ADD COLUMN venue               jsonb,
  ADD COLUMN ends_at             timestamptz,
  ADD COLUMN max_seats_per_order integer NOT NULL DEFAULT 6 CHECK (max_seats_per_order > 0),
  ADD COLUMN test                boolean NOT NULL DEFAULT false,
  -- {"categories": [...], "areas": [...], "stage": ...}: what the plan shows besides seats.
  ADD COLUMN drawing             jsonb NOT NULL DEFAULT '{"categories": [], "areas": [], "stage": null}';

-- The events of the demo. The name protects a real event that has the same id.
UPDATE events SET test = true WHERE (id, name) IN (
  ('spring-gala', 'Spring Gala'),
  ('string-quartets', 'Haydn and Schubert: String Quartets'),
  ('midsummer-open-air', 'Midsummer Open Air')
);

-- The label of a section is its title in events.sections.
ALTER TABLE seats
  -- Null if the label is the same as row_name or number.
  ADD COLUMN row_label  text,
  ADD COLUMN seat_label text,
  -- Null if it is the label of the section.
  ADD COLUMN category   text,
  -- Null if the hall is drawn as arcs, and for standing room.
  ADD COLUMN x          double precision,
  ADD COLUMN y          double precision,
  -- That of the event, so that the worker reads it under the lock of the seat. Null if no event file has set it.
  ADD COLUMN currency   text,
  ADD COLUMN flags      text[] NOT NULL DEFAULT '{}',
  -- Position in the event file. Seats without one are sorted by section, row and number.
  ADD COLUMN ordinal    integer,
  -- A removed seat keeps its row, so that cancelled tickets keep their labels and its id is not given to another seat.
  ADD COLUMN status     text NOT NULL DEFAULT 'ON_SALE' CHECK (status IN ('ON_SALE', 'BLOCKED', 'REMOVED'));
