import type { UndoRequest } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { formatMinute } from '../../page/formats.ts';
import { sendRequest } from '../../page/http.ts';
import { Dialog } from '../../theme/dialog.tsx';

export interface AdmittedTicket extends Omit<UndoRequest, 'gate'> {
  readonly place: string;
}

interface UndoDialogProps {
  readonly eventUrl: string;
  readonly ticket: AdmittedTicket;
  readonly gate: string;
  readonly timeZone: string;
  /** Called when the ticket does not have this admission any more, whoever has undone it. */
  readonly onUndone: () => void;
  readonly onClose: () => void;
}

export function UndoDialog({
  eventUrl,
  ticket: { code, admittedAt, place },
  gate,
  timeZone,
  onUndone,
  onClose,
}: UndoDialogProps) {
  const [problem, setProblem] = useState('');
  const [isOutdated, setOutdated] = useState(false);
  const undo = async () => {
    const body: UndoRequest = { code, admittedAt, gate };
    const reply = await sendRequest<{ readonly undone: boolean }>(`${eventUrl}/undone-admissions`, {
      method: 'POST',
      body,
    });
    if (!reply.ok) setProblem(`${reply.problem?.detail ?? 'There is no connection'}. Try again.`);
    else if (reply.value.undone) onUndone();
    else setOutdated(true);
  };
  if (isOutdated) {
    return (
      <Dialog key="outdated" title="The admission is already undone" onClose={onUndone}>
        <p>
          An earlier attempt or another door has undone this admission of {place}. The ticket may have been admitted
          again since. Search for the guest to see its state.
        </p>
        <div class="actions">
          <button type="button" class="button" data-focus onClick={onUndone}>
            Close
          </button>
        </div>
      </Dialog>
    );
  }
  return (
    <Dialog key="question" title="Undo this admission?" onClose={onClose}>
      <p>
        {place} was admitted at {formatMinute(admittedAt, timeZone)}. The ticket will open the door again, and the
        organiser will see that this door has undone its admission.
      </p>
      {problem !== '' && (
        <p class="message alarm" role="alert">
          {problem}
        </p>
      )}
      <div class="actions">
        <button type="button" class="button main" onClick={() => void undo()}>
          Undo it
        </button>
        <button type="button" class="button" data-focus onClick={onClose}>
          Keep it
        </button>
      </div>
    </Dialog>
  );
}
