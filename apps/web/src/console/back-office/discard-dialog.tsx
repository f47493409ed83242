import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Dialog } from '../../theme/dialog.tsx';
import styles from './sale.module.css';

interface DiscardDialogProps {
  readonly title: string;
  /** What discarding will do. */
  readonly children: ComponentChildren;
  readonly onDiscard: (reason: string) => void;
  readonly onClose: () => void;
}

export function DiscardDialog({ title, children, onDiscard, onClose }: DiscardDialogProps) {
  const [reason, setReason] = useState('');
  return (
    <Dialog title={title} onClose={onClose}>
      <form method="dialog" onSubmit={() => onDiscard(reason)}>
        {children}
        <label class={styles['reason']}>
          Reason, for the log
          <input
            class="field"
            data-focus
            required
            maxLength={500}
            value={reason}
            onInput={({ currentTarget }) => setReason(currentTarget.value)}
          />
        </label>
        <div class="actions">
          <button type="submit" class="button main">
            Discard
          </button>
          <button type="button" class="button" onClick={onClose}>
            Keep them
          </button>
        </div>
      </form>
    </Dialog>
  );
}
