-- The seats of a large hall are changed in several transactions. Its event has a row here until the last one has raised the
-- revision, so that the next run finishes a change that was interrupted.
CREATE TABLE unfinished_events (
  event_id text PRIMARY KEY
);
