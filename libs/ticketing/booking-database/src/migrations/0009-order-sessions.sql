-- The session that placed the order, which can list it. NULL for orders without a session, and for those of earlier releases.
ALTER TABLE orders ADD COLUMN session_id text;
CREATE INDEX orders_by_session ON orders (session_id) WHERE session_id IS NOT NULL;
