import { Icon } from '../theme/icon.tsx';
import { ThemeSwitch } from '../theme/theme-switch.tsx';
import { countValidTickets } from './tickets/ticket-store.ts';
import { settings } from './settings.ts';
import { shopTexts as texts } from './shop-texts.ts';
import styles from './top-bar.module.css';

export function TopBar({ isTickets = false }: { readonly isTickets?: boolean }) {
  const { consoleUrl = null } = settings.value ?? {};
  return (
    <header class={styles['top']}>
      <a class={styles['brand']} href="/">
        <svg width="20" height="20" viewBox="0 0 20 20" aria-hidden="true">
          <rect width="20" height="20" rx="3" />
          <path d="M5.4 10.4l3.2 3.2 6-7" />
        </svg>
        <span>Seatlog</span>
      </a>
      <a href="/tickets" aria-current={isTickets ? 'page' : undefined}>
        {texts.tickets(countValidTickets())}
      </a>
      {consoleUrl !== null && (
        <a class={styles['console']} href={consoleUrl}>
          {texts.console} <Icon name="out" />
        </a>
      )}
      <ThemeSwitch />
    </header>
  );
}
