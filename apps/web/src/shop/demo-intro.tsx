/** Tells first visitors what the demo is, and what to try. */
import type { EventSummary, GhostBuyers } from '@seatlog/contracts';
import { useEffect, useState } from 'preact/hooks';
import { sendRequest } from '../page/http.ts';
import styles from './demo-intro.module.css';

const texts = {
  name: 'About this demo',
  claim: 'A ticket shop that never sells a seat twice',
  about:
    'This is a demo of Seatlog. Every order is written to a replicated log on its own Kafka-compatible broker, and you can watch that happen. The events are made up, and no card is charged.',
  buy: (hasGhosts: boolean) => ({
    title: 'Buy two seats',
    text: hasGhosts
      ? 'Let ghost buyers compete with you. Send a crowd to see the waiting room.'
      : 'Open the hall in a second browser, and try to take the same seats.',
  }),
  follow: {
    title: 'Watch the sale',
    text: 'Your ticket leads to its record in the log. The back office checks every seat.',
  },
  brokers: (canStop: boolean) => ({
    title: canStop ? 'Experiment with partitions and acks' : 'Look into the brokers',
    text: canStop
      ? 'Five guided experiments, each with one click and in about a minute.'
      : 'See where the copies of each record are.',
  }),
  own: {
    title: 'Sell your own event',
    text: 'writes an event file to start from. Bring a seating plan or a spreadsheet.',
  },
};

interface DemoIntroProps {
  /** The event that the steps lead to. */
  readonly event: EventSummary;
  readonly consoleUrl: string;
}

export default function DemoIntro({ event, consoleUrl }: DemoIntroProps) {
  // Only `seatlog demo` has ghost buyers, and a control room.
  const [hasStage, setHasStage] = useState(true);
  useEffect(() => {
    void sendRequest<GhostBuyers>(`${consoleUrl}/api/stage/ghosts`).then(({ ok }) => setHasStage(ok));
  }, [consoleUrl]);
  const steps = [
    { ...texts.buy(hasStage), href: `/hall/${event.eventId}` },
    { ...texts.follow, href: `${consoleUrl}/sale` },
    { ...texts.brokers(hasStage), href: `${consoleUrl}/${hasStage ? 'control' : 'cluster'}` },
  ];
  return (
    <section class={styles['intro']} aria-label={texts.name}>
      <p class={styles['claim']}>{texts.claim}</p>
      <p class={styles['about']}>{texts.about}</p>
      <ol>
        {steps.map(({ title, text, href }) => (
          <li key={href}>
            <a href={href}>{title}</a>
            <p>{text}</p>
          </li>
        ))}
        <li>
          <b>{texts.own.title}</b>
          <p>
            <code>seatlog events init</code> {texts.own.text}
          </p>
        </li>
      </ol>
    </section>
  );
}
