import { useEffect, useRef } from 'preact/hooks';

/** A long word with digits and without an @ is a scanned code, whether or not it is one of ours. */
export const SCANNED = /^(?=.*\d)[^\s@]{40,}$/;
/** The code of a ticket is also recognised directly after something that a person has typed. */
const TICKET = /T1[\dA-F]{52}$/i;
/** A longer pause usually separates what a person has typed from a code. But a wireless scanner can pause within one. */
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
      if (keys.length > MAX_KEYS || key === 'Backspace') keys = [];
      const field = target instanceof HTMLInputElement ? target : null;
      if (key.length === 1) keys.push({ key, at, field, text: field?.value ?? '' });
      if (key !== 'Enter' && key !== 'Tab') return;
      const code = findCode(keys);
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

/** Returns the code at the end of these keys. */
function findCode(keys: readonly Key[]): string | undefined {
  const typed = keys.map(({ key }) => key).join('');
  const afterPause = keys.findLastIndex(({ at }, index) => at - (keys[index - 1]?.at ?? -Infinity) > MAX_PAUSE_MS);
  return (TICKET.exec(typed) ?? SCANNED.exec(typed.slice(afterPause)) ?? SCANNED.exec(typed))?.[0];
}

function restore(field: HTMLInputElement, text: string): void {
  field.value = text;
  field.dispatchEvent(new Event('input', { bubbles: true }));
}
