import { backOff } from '../../page/reload.ts';
import { element } from './elements.ts';
import type * as HallPicture from './hall-picture-main.tsx';
import { waitingTexts as texts } from './waiting-texts.ts';

/** Set by the build. */
declare const HALL_PICTURE_URL: string;

let failures = 0;

/** Shows the hall's seats only while the visitor has unfolded them, because a whole crowd must not load and poll them. */
export function offerHallPicture(eventId: string, left: AbortSignal): void {
  const details = element('hall') as HTMLDetailsElement;
  let folded = new AbortController();
  const toggle = (): void => {
    folded.abort();
    folded = new AbortController();
    if (details.open) void show(eventId, folded.signal);
  };
  details.open = false;
  details.addEventListener('toggle', toggle, { signal: left });
  left.addEventListener('abort', () => folded.abort());
}

async function show(eventId: string, folded: AbortSignal): Promise<void> {
  element('picture').replaceChildren();
  while (!folded.aborted) {
    try {
      // Browsers remember a failed import by its address.
      const url = failures === 0 ? HALL_PICTURE_URL : `${HALL_PICTURE_URL}?attempt=${failures}`;
      const { showHall } = (await import(/* @vite-ignore */ url)) as typeof HallPicture;
      if (!folded.aborted) showHall(element('picture'), eventId, folded);
      return;
    } catch {
      element('picture').textContent = texts.noPicture;
      await backOff(failures++);
    }
  }
}
