/** Notices that the buyer types or clicks. */

/** A browser reports activity in a frame for at least a second. */
const FRAME_CHECK_MS = 500;

/** Ignores dialogs, where the buyer answers a question. Returns a function that stops. */
export function onActivity(listener: () => void): () => void {
  const stopped = new AbortController();
  const notice = ({ target }: Event): void => {
    if (!(target instanceof Element && target.closest('dialog') !== null)) listener();
  };
  for (const type of ['pointerdown', 'click', 'keydown', 'input'])
    addEventListener(type, notice, { capture: true, signal: stopped.signal });
  // The provider's card form is a frame, whose events do not reach this page.
  const timer = setInterval(() => {
    if (document.activeElement instanceof HTMLIFrameElement && navigator.userActivation.isActive) listener();
  }, FRAME_CHECK_MS);
  return () => {
    stopped.abort();
    clearInterval(timer);
  };
}
