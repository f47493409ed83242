import type { ComponentChildren } from 'preact';
import { useLocation } from 'preact-iso/router';
import { useEffect } from 'preact/hooks';
import { AuditStrip } from './back-office/audit-strip.tsx';
import { WhereTheLinkIs } from '../page/secret-form.tsx';
import { secret } from '../page/secret.ts';
import mark from '../theme/mark.svg';
import { ThemeSwitch } from '../theme/theme-switch.tsx';
import { capabilities, loadCapabilities, refusal } from './capabilities.ts';
import styles from './frame.module.css';
import { Loading, Page } from './page.tsx';

const CLUSTER = [
  { path: '/cluster', name: 'Cluster' },
  { path: '/topics', name: 'Topics' },
  { path: '/groups', name: 'Groups' },
];
/** The first page of a section is its tab. */
const SECTIONS = [
  [{ path: '/sale', name: 'Sale' }],
  [{ path: '/control', name: 'Control room' }],
  [
    { path: '/orders', name: 'Orders' },
    { path: '/mailbox', name: 'Mailbox' },
  ],
  CLUSTER,
  [{ path: '/lab', name: 'Lab' }],
  [{ path: '/walk', name: 'How it works' }],
];

/** These pages would report the stopped processes as faults, and offer to start them. */
const LIVE_PAGES = /^\/(sale$|control|cluster|topics|groups|walk\/(?!overview))/;

/** What all pages of the console have in common. */
export function Frame({ children }: { readonly children: ComponentChildren }) {
  const location = useLocation();
  const hasSale = capabilities.value?.clusterOnly !== true;
  const isOpen = ({ path }: { readonly path: string }): boolean => location.path.startsWith(path);
  const sections = hasSale ? SECTIONS : CLUSTER.map((page) => [page]);
  const pages = sections.find((section) => section.some(isOpen)) ?? [];
  const isLive = LIVE_PAGES.test(location.path);
  const isStopped = isLive && capabilities.value?.suspended === true;
  // The visitor may have started a run since the last poll.
  useEffect(() => void (isLive && capabilities.peek() !== null && loadCapabilities()), [isLive]);
  const content = isStopped ? <StoppedByLab /> : children;
  return (
    <>
      <header class={styles['top']}>
        <div class="wrap">
          <a class={styles['brand']} href={hasSale ? '/sale' : '/cluster'}>
            <img src={mark} width="20" height="20" alt="" />
            Seatlog <span>console</span>
          </a>
          <nav aria-label="Pages">
            {sections.map((section) => (
              <a
                key={section[0]?.path}
                href={section[0]?.path ?? '/'}
                aria-current={section === pages ? 'page' : undefined}
              >
                {section[0]?.name}
              </a>
            ))}
          </nav>
          <div class={styles['end']}>
            {hasSale && <a href="/shop">Shop</a>}
            <ThemeSwitch />
          </div>
        </div>
      </header>
      <main class="wrap">
        {capabilities.value?.mode === 'lab' && secret.value === null && (
          <p class={`message ${styles['notice']}`}>
            To change anything here, first open the console's link with the secret. <WhereTheLinkIs />
          </p>
        )}
        {pages.length > 1 && (
          <nav class={styles['pages']} aria-label="Pages of this section">
            {pages.map((page) => (
              <a key={page.path} href={page.path} aria-current={isOpen(page) ? 'page' : undefined}>
                {page.path === '/cluster' ? 'Brokers' : page.name}
              </a>
            ))}
          </nav>
        )}
        {refusal.value === null ? content : <Loading failure={refusal.value} />}
      </main>
      {hasSale && refusal.value === null && !isStopped && <AuditStrip />}
    </>
  );
}

function StoppedByLab() {
  return (
    <Page
      title="Stopped by the lab"
      heading="The lab has stopped the shop for its run"
      lead="A run has brokers of its own, and the shop would distort its figures. The shop starts again with your settings when the run has ended."
    >
      <p>
        <a class="button" href="/lab">
          Open the lab
        </a>
      </p>
    </Page>
  );
}
