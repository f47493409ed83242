import { useEffect, useRef } from 'preact/hooks';

/** A long word with digits and without an @ is a scanned code, whether or not it is one of ours. */
export const SCANNED = /^(?=.*\d)[^\s@]{40,}$/;
/** The code of a ticket is also recognised directly after something that a person has typed. */
const TICKET = /T1[\dA-F]{52}$/i;
/** A scanner does not pause for this long within a code. */
const MAX_PAUSE_MS = 1000;
const MAX_KEYS = 4096;

interface Key {
  readonly key: string;
  readonly at: number;
  /** The field that had the focus, and its text before the key. */
  readonly field: HTMLInputElement | null;
  readonly text: string;
}

/**
 * Reports the codes of a keyboard scanner. It types wherever the focus is, and ends with Enter or Tab. That key presses no
 * button, and a field that has received the code gets its text back.
 */
export function useKeyboardScanner(onCode: (code: string) => void): void {
  const latest = useRef(onCode);
  latest.current = onCode;
  useEffect(() => {
    let keys: Key[] = [];
    const read = (event: KeyboardEvent): void => {
      const { key, timeStamp: at, target } = event;
      if (at - (keys.at(-1)?.at ?? at) > MAX_PAUSE_MS || keys.length > MAX_KEYS || key === 'Backspace') keys = [];
      const field = target instanceof HTMLInputElement ? target : null;
      if (key.length === 1) keys.push({ key, at, field, text: field?.value ?? '' });
      if (key !== 'Enter' && key !== 'Tab') return;
      const typed = keys.map((each) => each.key).join('');
      const [code] = TICKET.exec(typed) ?? SCANNED.exec(typed) ?? [];
      const first = code === undefined ? undefined : keys.at(-code.length);
      keys = [];
      if (code === undefined) return;
      event.preventDefault();
      if (field !== null) restore(field, first?.field === field ? first.text : '');
      latest.current(code);
    };
    addEventListener('keydown', read, { capture: true });
    return () => removeEventListener('keydown', read, { capture: true });
  }, []);
}

function restore(field: HTMLInputElement, text: string): void {
  field.value = text;
  field.dispatchEvent(new Event('input', { bubbles: true }));
}
