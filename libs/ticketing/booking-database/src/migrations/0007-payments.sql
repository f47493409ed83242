-- Our record of each payment that must be captured, cancelled or refunded. Orders of earlier releases get their rows
-- from the reconciliation.
CREATE TABLE payments (
  -- No foreign key: an orphan has no order.
  order_id        uuid NOT NULL,
  reference       text NOT NULL,
  event_id        text NOT NULL,
  amount          bigint NOT NULL,
  currency        text NOT NULL,
  status          text NOT NULL DEFAULT 'AUTHORIZED' CHECK (status IN ('AUTHORIZED', 'CAPTURED', 'CANCELLED')),
  capture_failure text,
  -- [{"refundId": ..., "seatIds": [...], "amount": ..., "status": ...}]
  refunds         jsonb NOT NULL DEFAULT '[]',
  -- Sum of the refunds that the provider has confirmed.
  refunded        bigint NOT NULL DEFAULT 0 CHECK (refunded <= amount),
  created_at      timestamptz NOT NULL DEFAULT now(),
  -- When it left AUTHORIZED.
  settled_at      timestamptz,
  -- When the next step is due, or the claim expires. Null if nothing is left to do.
  due_at          timestamptz DEFAULT now(),
  claim           uuid,
  -- Claims since the last known outcome, and the error of the latest one.
  attempts        integer NOT NULL DEFAULT 0,
  error           text,
  -- What has been asked for since the latest claim.
  is_woken        boolean NOT NULL DEFAULT false,
  must_look_up    boolean NOT NULL DEFAULT false,
  -- A webhook names only the reference. Free orders can share one.
  PRIMARY KEY (reference, order_id)
);

CREATE INDEX payments_due ON payments (due_at) WHERE due_at IS NOT NULL;

ALTER TABLE events ADD COLUMN cancelled_at timestamptz;

-- When the ticket was used at the door. Changing it requires the lock of the order.
ALTER TABLE reservations ADD COLUMN admitted_at timestamptz;
