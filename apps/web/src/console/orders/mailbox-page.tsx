import type { MailboxEntry, MailMessage } from '@seatlog/contracts';
import { useRef, useState } from 'preact/hooks';
import { FailureMessage, Loading, Page } from '../page.tsx';
import { saveFile } from '../../page/download.ts';
import { formatDateTime } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import { FailedMails } from './failed-mails.tsx';
import styles from './orders.module.css';

const POLL_MS = 1000;
const LEAD = 'Mails of test events stay here, and all others unless SMTP_URL is set.';

export default function MailboxPage() {
  const { value: mails, failure } = usePolled<readonly MailboxEntry[]>('/api/mailbox', POLL_MS);
  const [chosenId, choose] = useState<number | null>(null);
  // The mail that opens by itself stays when newer ones arrive.
  const firstId = useRef<number | undefined>(undefined);
  if (mails === null) return <Loading failure={failure} />;
  firstId.current ??= mails[0]?.mailId;
  const openId = chosenId ?? firstId.current;
  if (openId === undefined || mails.length === 0) {
    return (
      <Page
        title="Mailbox"
        heading="The mailbox is empty"
        lead={`Buy a seat in the shop, and enter any address. ${LEAD}`}
      >
        <FailedMails />
      </Page>
    );
  }
  return (
    <Page title="Mailbox" heading="These mails have not left this system" lead={LEAD}>
      <FailureMessage failure={failure} />
      <FailedMails />
      <div class={styles['mailbox']}>
        <ul aria-label="Mails">
          {mails.map(({ mailId, to, subject, createdAt, timeZone }) => (
            <li key={mailId}>
              <button type="button" aria-current={mailId === openId} onClick={() => choose(mailId)}>
                <b>{subject}</b>
                <span>
                  {to.address}, {formatDateTime(createdAt, timeZone ?? undefined)}
                </span>
              </button>
            </li>
          ))}
        </ul>
        <Mail key={openId} mailId={openId} />
      </div>
    </Page>
  );
}

function Mail({ mailId }: { readonly mailId: number }) {
  const { value: mail, failure } = usePolled<MailMessage>(`/api/mailbox/${mailId}`, null);
  if (mail === null) return <FailureMessage failure={failure} />;
  const files = mail.attachments.filter(({ cid }) => cid === undefined);
  return (
    <article>
      <h2>{mail.subject}</h2>
      <p>
        To <bdi>{mail.to.name}</bdi> {`<${mail.to.address}>`}
        {files.map(({ filename, content }) => (
          <button key={filename} type="button" class="button small" onClick={() => saveFile(decode(content), filename)}>
            {filename}
          </button>
        ))}
      </p>
      {/* The sandbox runs no scripts, and the policy of the empty document loads nothing. */}
      <iframe
        title="Text of the mail"
        src="/mail-frame"
        sandbox="allow-same-origin allow-popups allow-popups-to-escape-sandbox"
        onLoad={({ currentTarget }) => show(mail, currentTarget)}
      />
    </article>
  );
}

function show({ html, attachments }: MailMessage, frame: HTMLIFrameElement): void {
  const root = frame.contentDocument?.documentElement;
  if (root === undefined) return;
  root.innerHTML = attachments.reduce(
    (text, { cid, contentType, content }) => text.replace(`"cid:${cid}"`, `"data:${contentType};base64,${content}"`),
    html,
  );
  frame.height = String(root.scrollHeight + 2);
}

function decode(base64: string): Blob {
  return new Blob([Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))]);
}
