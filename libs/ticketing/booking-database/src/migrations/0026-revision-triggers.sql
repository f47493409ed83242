-- Every change of an event or of its seats raises the revision of the event, whoever makes it. Services and the table
-- packed_halls notice a change only by that number. A transaction that writes a whole event sets the revision itself, and
-- turns the triggers off with seatlog.sets_revisions. A fork's own columns do not count, because they may change with each sale.

CREATE OR REPLACE FUNCTION seatlog_revise_event() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('seatlog.sets_revisions', true) = 'on' THEN RETURN NEW; END IF;
  -- The columns are read from JSON, because a session's plan for NEW.name would fail after a change of that column's type.
  IF EXISTS (
    SELECT FROM to_jsonb(OLD) AS old_event, to_jsonb(NEW) AS new_event, unnest('{
      id, name, starts_at, currency, created_at, sale_starts_at, sale_ends_at, refundable_until, sections, time_zone, venue,
      ends_at, max_seats_per_order, test, drawing, cancelled_at, description, organiser, logo, require_contact, edition,
      edited_at}'::text[]) AS field
    WHERE old_event -> field <> new_event -> field
  ) THEN
    NEW.revision := OLD.revision + 1;
  END IF;
  RETURN NEW;
END $$;

CREATE OR REPLACE FUNCTION seatlog_revise_events_of_seats() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('seatlog.sets_revisions', true) = 'on' THEN RETURN NULL; END IF;
  -- The schema is named, because the session may have any search path.
  EXECUTE format('UPDATE %I.events SET revision = revision + 1 WHERE %s', TG_TABLE_SCHEMA, CASE TG_OP
    WHEN 'INSERT' THEN 'id IN (SELECT event_id FROM new_seats)'
    WHEN 'DELETE' THEN 'id IN (SELECT event_id FROM old_seats)'
    WHEN 'UPDATE' THEN 'id = ANY(ARRAY(
      SELECT DISTINCT event_id FROM (TABLE old_seats UNION ALL TABLE new_seats) AS versions
      GROUP BY id, event_id, section, row_name, number, price, row_label, seat_label, category, x, y, currency, flags, ordinal,
        status
      HAVING count(*) = 1))'
    ELSE 'true'
  END);
  RETURN NULL;
END $$;

CREATE TRIGGER revise BEFORE UPDATE ON events
  FOR EACH ROW WHEN (NEW.revision = OLD.revision) EXECUTE FUNCTION seatlog_revise_event();

CREATE TRIGGER revise_after_insert AFTER INSERT ON seats REFERENCING NEW TABLE AS new_seats
  FOR EACH STATEMENT EXECUTE FUNCTION seatlog_revise_events_of_seats();
CREATE TRIGGER revise_after_update AFTER UPDATE ON seats REFERENCING OLD TABLE AS old_seats NEW TABLE AS new_seats
  FOR EACH STATEMENT EXECUTE FUNCTION seatlog_revise_events_of_seats();
CREATE TRIGGER revise_after_delete AFTER DELETE ON seats REFERENCING OLD TABLE AS old_seats
  FOR EACH STATEMENT EXECUTE FUNCTION seatlog_revise_events_of_seats();
CREATE TRIGGER revise_after_truncate AFTER TRUNCATE ON seats
  FOR EACH STATEMENT EXECUTE FUNCTION seatlog_revise_events_of_seats();
