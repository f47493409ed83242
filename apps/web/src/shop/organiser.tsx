/** What the organiser says about an event and about itself. */
import type { EventSummary, SeatingPlan, ShownOrganiser } from '@seatlog/contracts';
import styles from './organiser.module.css';

/** Shows nothing if the event has neither a description nor an organiser. */
export function About({ plan: { description, organiser } }: { readonly plan: SeatingPlan | EventSummary }) {
  if (description === undefined && organiser === undefined) return null;
  return (
    <section class={styles['about']} aria-label="About the event" data-printed>
      {description !== undefined && <p class={styles['description']}>{description}</p>}
      {organiser !== undefined && (
        <div>
          <Logo organiser={organiser} />
          <p>
            Organised by{' '}
            <b>
              <bdi>{organiser.name}</bdi>
            </b>
          </p>
          <p class={styles['links']}>
            {organiser.email !== undefined && (
              <a href={`mailto:${encodeURIComponent(organiser.email).replace('%40', '@')}`}>{organiser.email}</a>
            )}
            {organiser.phone !== undefined && <bdi>{organiser.phone}</bdi>}
            <OuterLink url={organiser.website} text="Website" />
            <OuterLink url={organiser.terms} text="Terms" />
            <OuterLink url={organiser.privacy} text="Privacy" />
          </p>
        </div>
      )}
    </section>
  );
}

/** For phones, where it is one line until it is opened. */
export function FoldedAbout({ plan }: { readonly plan: SeatingPlan }) {
  if (plan.description === undefined && plan.organiser === undefined) return null;
  return (
    <details class={styles['folded']}>
      <summary>About the event{plan.organiser && ` · ${plan.organiser.name}`}</summary>
      <About plan={plan} />
    </details>
  );
}

/** Has no alternative text, because the name is always next to it. */
export function Logo({ organiser: { logo } }: { readonly organiser: ShownOrganiser }) {
  return logo && <img class={styles['logo']} src={logo.url} width={logo.width} height={logo.height} alt="" />;
}

/** Opens another tab, so that the basket stays. It sends no referrer, because a ticket's address is a secret. */
export function OuterLink({ url, text }: { readonly url: string | undefined; readonly text: string }) {
  return url === undefined ? null : (
    <a href={url} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
