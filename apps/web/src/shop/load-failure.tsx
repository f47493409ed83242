import { shopTexts as texts } from './shop-texts.ts';

/** Replaces a part of the shop whose script is missing. Some browsers repeat a failed import only after a reload. */
export function LoadFailure() {
  return (
    <p class="message alarm" role="alert">
      {texts.loadFailure}{' '}
      <button type="button" class="link" onClick={() => location.reload()}>
        {texts.reload}
      </button>
    </p>
  );
}
