import type { Sale } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useState } from 'preact/hooks';
import { csvDecimal, csvName, download } from '../../page/download.ts';
import { usePolled } from '../../page/use-polled.ts';
import { Dialog } from '../../theme/dialog.tsx';
import { FailureMessage } from '../page.tsx';

interface ExportDialogProps {
  readonly event: Sale['event'];
  readonly onClose: () => void;
}

export function ExportDialog({ event, onClose }: ExportDialogProps) {
  // The page of the sale needs no secret, so this asks for it.
  const { failure } = usePolled('/api/door', null);
  const [status, setStatus] = useState('');
  const save = async (name: 'orders' | 'totals') => {
    setStatus(`Loading the ${name} …`);
    const isSaved = await download(`/api/sale/${event.eventId}/${name}.csv?${csvDecimal()}`, csvName(name, event));
    setStatus(isSaved ? `The ${name} are saved.` : `The ${name} could not be loaded. Try again.`);
  };
  return (
    <Dialog title="Export as CSV" onClose={onClose}>
      <p>
        <b>{performanceWithZone(event)}</b>
      </p>
      <p>
        Both files have the money of the payment provider and that of the box office in separate columns. The orders
        include names and addresses.
      </p>
      <FailureMessage failure={failure} />
      <p role="status">{status}</p>
      <div class="actions">
        {(['orders', 'totals'] as const).map((name) => (
          <button key={name} type="button" class="button" disabled={failure !== null} onClick={() => void save(name)}>
            Save the {name}
          </button>
        ))}
        <button type="button" class="button" data-focus onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}
