/** The buttons of the editor, before and after its files are applied. */
import type { EventMove, EventOutcome, EventPreview } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useState } from 'preact/hooks';
import { countOf } from '../../page/formats.ts';
import { Dialog } from '../../theme/dialog.tsx';

interface SubmitProps {
  readonly preview: EventPreview | null;
  /** The editor was opened for an event. */
  readonly isChange: boolean;
  readonly isReady: boolean;
  readonly onApply: () => void;
  readonly onChangeTwin: (eventId: string, twinId: string) => void;
}

export function Submit({ preview, isChange, isReady, onApply, onChangeTwin }: SubmitProps) {
  const { eventId = '', outcome, move, twinId } = preview?.dryRun ?? {};
  const [isAsking, setAsking] = useState(false);
  if (twinId !== undefined) {
    return (
      <button type="button" class="button" disabled={!isReady} onClick={() => onChangeTwin(eventId, twinId)}>
        Change {twinId} instead
      </button>
    );
  }
  const isNew = outcome === undefined ? !isChange : preview?.stored === null;
  return (
    <>
      <button
        type="button"
        class="button main"
        disabled={!isReady || (outcome !== 'created' && outcome !== 'changed')}
        onClick={move === undefined ? onApply : () => setAsking(true)}
      >
        {isNew ? 'Put on sale' : 'Apply the changes'}
      </button>
      {isAsking && move !== undefined && preview?.plan && (
        <MoveDialog
          performance={performanceWithZone(preview.plan)}
          move={move}
          onApply={onApply}
          onClose={() => setAsking(false)}
        />
      )}
    </>
  );
}

interface NextStepsProps {
  readonly result: EventOutcome;
  /** Null unless the page already has the address of that event's editor. */
  readonly onReopen: (() => void) | null;
  readonly onCopy: () => void;
}

export function NextSteps({ result: { eventId, outcome }, onReopen, onCopy }: NextStepsProps) {
  return (
    <>
      <a class="button main" href={`/shop?event=${eventId}`} target="_blank" rel="noreferrer">
        Open it in the shop
      </a>
      <a href={`/sale?event=${eventId}`}>Watch its sale</a>
      {onReopen === null ? (
        <a href={`/sale/new?event=${eventId}`}>Change it</a>
      ) : (
        <button type="button" class="link" onClick={onReopen}>
          Change it again
        </button>
      )}
      {outcome === 'created' && (
        <button type="button" class="link" onClick={onCopy}>
          Add another performance
        </button>
      )}
    </>
  );
}

interface MoveDialogProps {
  /** As it is after the move. */
  readonly performance: string;
  readonly move: EventMove;
  readonly onApply: () => void;
  readonly onClose: () => void;
}

function MoveDialog({ performance, move, onApply, onClose }: MoveDialogProps) {
  const { orders, notified, hasNewDate, endsEvent } = move;
  const confirm = () => {
    onClose();
    onApply();
  };
  return (
    <Dialog title={`${endsEvent ? 'End' : 'Move'} an event with ${countOf(orders, 'order')}?`} onClose={onClose}>
      <p>
        After the change: <b>{performance}</b>
      </p>
      {endsEvent ? (
        <p>
          The event is then in the past. Its sale ends, and it leaves the shop and the door. The buyers get no mail and
          no refund.
        </p>
      ) : (
        <p>
          This sends a mail to {countOf(notified, 'buyer')}, which cannot be undone.
          {orders > notified && ` The shop cannot reach ${countOf(orders - notified, 'buyer')} without an address.`}
          {hasNewDate && ' All buyers can then cancel for at least 14 days, or until the new start if that is sooner.'}
        </p>
      )}
      <div class="actions">
        <button type="button" class="button main" onClick={confirm}>
          {endsEvent ? 'End the event' : 'Move and send'}
        </button>
        <button type="button" class="button" data-focus onClick={onClose}>
          Change nothing
        </button>
      </div>
    </Dialog>
  );
}
