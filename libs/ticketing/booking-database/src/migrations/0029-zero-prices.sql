-- A blocked seat without a price has the price 0, and must not be sold. This column marks the blocked seats whose file
-- says 0. The stored seats do not say which kind they are, so they count as seats without a price.
ALTER TABLE seats ADD COLUMN has_zero_price boolean NOT NULL DEFAULT false;

-- A change of the column raises the revision of the event, like a change of the others.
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
        status, has_zero_price
      HAVING count(*) = 1))'
    ELSE 'true'
  END);
  RETURN NULL;
END $$;
