import { Dialog } from '../../theme/dialog.tsx';

interface NameDialogProps {
  readonly name: string;
  readonly onSave: (name: string) => void;
  readonly onClose: () => void;
}

/** The name has no field on the page itself, because a scanner types wherever the focus is. */
export function NameDialog({ name, onSave, onClose }: NameDialogProps) {
  const submit = (event: Event) => {
    event.preventDefault();
    onSave((new FormData(event.currentTarget as HTMLFormElement).get('name') as string).trim());
    onClose();
  };
  return (
    <Dialog title="Name this door" onClose={onClose}>
      <form onSubmit={submit}>
        <p>The organiser and the other doors see this name beside each admission.</p>
        <label>
          Name of this door
          {/* Not `maxLength`, which would cut a scanned code down to a valid name. */}
          <input
            class="field"
            name="name"
            pattern=".{0,40}"
            title="At most 40 characters"
            defaultValue={name}
            data-focus
          />
        </label>
        <div class="actions">
          <button type="submit" class="button main">
            Save
          </button>
          <button type="button" class="button" onClick={onClose}>
            Cancel
          </button>
        </div>
      </form>
    </Dialog>
  );
}
