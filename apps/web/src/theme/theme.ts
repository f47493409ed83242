/** The visitor's choice of light or dark. `data-theme` on the root element overrides the system. */
import { effect, signal } from '@preact/signals';
import { browserStorage } from '../page/storage.ts';

const KEY = 'seatlog.theme';
const themes = ['system', 'light', 'dark'] as const;
export type Theme = (typeof themes)[number];

export const theme = signal<Theme>(themes.find((name) => name === browserStorage.getItem(KEY)) ?? 'system');

/** Increases when colours have changed, so that canvases repaint. */
export const appearance = signal(0);

effect(() => {
  if (theme.value === 'system') delete document.documentElement.dataset['theme'];
  else document.documentElement.dataset['theme'] = theme.value;
  browserStorage.setItem(KEY, theme.value);
  appearance.value = appearance.peek() + 1;
});

for (const query of ['(prefers-color-scheme: dark)', '(forced-colors: active)']) {
  matchMedia(query).addEventListener('change', () => (appearance.value += 1));
}

export function switchTheme(): void {
  theme.value = themes[(themes.indexOf(theme.peek()) + 1) % themes.length] ?? 'system';
}

const narrow = matchMedia('(width < 900px)');

/** True on phones and in narrow windows. */
export const isNarrow = signal(narrow.matches);
narrow.addEventListener('change', () => (isNarrow.value = narrow.matches));
