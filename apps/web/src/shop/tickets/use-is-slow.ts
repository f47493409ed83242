import { useEffect, useState } from 'preact/hooks';

/** Returns whether the page has been waiting for at least `ms`, and renders again when it has. */
export function useIsSlow(isWaiting: boolean, ms: number): boolean {
  const [isSlow, setSlow] = useState(false);
  useEffect(() => {
    setSlow(false);
    const timer = setTimeout(() => setSlow(isWaiting), ms);
    return () => clearTimeout(timer);
  }, [isWaiting, ms]);
  return isSlow;
}
