-- Each scrape of the metrics counts the failed mails. A mail that is sent adds no entry to this index.
CREATE INDEX mails_failed ON mails (next_attempt_at) WHERE status = 'FAILED';

-- The hourly erasure need not read the orders whose contacts it has erased before.
CREATE INDEX contacts_not_erased ON contacts (order_id) WHERE name IS NOT NULL OR email IS NOT NULL;
