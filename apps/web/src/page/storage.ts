/**
 * The browser's storage. A browser can block it, or it can be full. Values then stay in memory, so that the page works
 * until it is closed.
 */
type TextStorage = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

function withFallback(open: () => Storage): TextStorage {
  const unsaved = new Map<string, string | null>();
  const write = (key: string, value: string | null): void => {
    try {
      if (value === null) open().removeItem(key);
      else open().setItem(key, value);
      unsaved.delete(key);
    } catch {
      unsaved.set(key, value);
    }
  };
  return {
    getItem(key) {
      try {
        return unsaved.has(key) ? (unsaved.get(key) ?? null) : open().getItem(key);
      } catch {
        return null;
      }
    },
    setItem: write,
    removeItem: (key) => write(key, null),
  };
}

export const browserStorage: TextStorage = withFallback(() => localStorage);
export const tabStorage: TextStorage = withFallback(() => sessionStorage);
