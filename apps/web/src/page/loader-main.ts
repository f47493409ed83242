// Tries again if the page's script fails to load. The build puts this code into the document, before that script.
import { retryScript } from './reload.ts';

addEventListener(
  'error',
  ({ target }) => {
    if (target instanceof HTMLScriptElement && target.type === 'module') void retryScript(target.src);
  },
  { capture: true },
);
