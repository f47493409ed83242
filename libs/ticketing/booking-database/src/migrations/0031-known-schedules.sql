-- The start and venue that buyers know, in the form of event_moves.previous. A change after which the event is over sends no
-- notice, so the next move is compared with this schedule. Null if buyers know the current one.
ALTER TABLE events ADD COLUMN known_schedule jsonb;
