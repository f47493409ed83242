-- The reconciliation finds the orders of past events that have changed recently. A sale adds no entry to this index.
CREATE INDEX reservations_by_end ON reservations (ended_at) WHERE ended_at IS NOT NULL;
