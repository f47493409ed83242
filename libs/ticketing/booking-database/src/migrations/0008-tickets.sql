-- The only lasting copy of a buyer's name and address. An erased contact keeps its row with null in both, so that a
-- late copy cannot bring it back. No foreign key: a contact can be erased before its order is recorded.
CREATE TABLE contacts (
  order_id    uuid PRIMARY KEY,
  name        text,
  email       text,
  -- Both, without case and accents.
  search_text text NOT NULL
);

CREATE TABLE mails (
  id              bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  -- Of the payment event, so that a repeated record causes no second mail.
  message_id      uuid NOT NULL UNIQUE,
  order_id        uuid NOT NULL,
  -- {"kind": "confirmation"}, or {"kind": "refund", ...}. The text is written when the mail is sent.
  request         jsonb NOT NULL,
  status          text NOT NULL DEFAULT 'DUE' CHECK (status IN ('DUE', 'SENT', 'KEPT', 'SKIPPED', 'FAILED')),
  attempts        integer NOT NULL DEFAULT 0,
  next_attempt_at timestamptz NOT NULL DEFAULT now(),
  error           text,
  -- Set while the mail is in the built-in mailbox.
  message         jsonb,
  created_at      timestamptz NOT NULL DEFAULT now()
);

CREATE INDEX mails_due ON mails (next_attempt_at) WHERE status = 'DUE';
CREATE INDEX mails_of_order ON mails (order_id, id);
CREATE INDEX mails_in_mailbox ON mails (id) WHERE message IS NOT NULL;

-- The primary key admits a ticket once, however many doors scan it. The time is reservations.admitted_at.
CREATE TABLE admissions (
  reservation_id uuid PRIMARY KEY,
  -- Tells a retry from a second scan.
  scan_id        text NOT NULL,
  gate           text NOT NULL
);
