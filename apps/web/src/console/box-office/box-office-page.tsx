/** Issues tickets to guests, and sells them at the box office. */
import type { IssueKind, IssueRequest, OfferedSeat, OrderLink, SeatOffer } from '@seatlog/contracts';
import { useLocation } from 'preact-iso/router';
import { useRef, useState } from 'preact/hooks';
import { countOf, formatMoney } from '../../page/formats.ts';
import { type Failure, isRefusal, sendRequest } from '../../page/http.ts';
import { usePolled } from '../../page/use-polled.ts';
import { FailureMessage, Loading, Page } from '../page.tsx';
import styles from './box-office.module.css';
import { explained } from './failure-texts.ts';
import { IssuedOrder } from './issued-order.tsx';
import { describeOffered, SeatButtons } from './seat-buttons.tsx';

const POLL_MS = 2000;
const KINDS: Readonly<Record<IssueKind, string>> = { 'box-office': 'Sold at the box office', guest: 'Guest, free' };

/** `randomUUID` exists only with HTTPS. */
const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

export default function BoxOfficePage() {
  const eventId = useLocation().query['event'] ?? '';
  const url = `/api/sale/${encodeURIComponent(eventId)}`;
  const [part, setPart] = useState(0);
  const { value, failure, refresh } = usePolled<SeatOffer>(`${url}/seats?part=${part}`, POLL_MS);
  const [chosen, setChosen] = useState<readonly OfferedSeat[]>([]);
  const [issued, setIssued] = useState<OrderLink | null>(null);
  // The form stays while another part loads.
  const latest = useRef(value);
  const offer = (latest.current = value ?? latest.current);
  if (offer === null) return <Loading failure={failure} />;

  const toggle = (seat: OfferedSeat) =>
    setChosen((seats) => {
      const others = seats.filter(({ seatId }) => seatId !== seat.seatId);
      return others.length === seats.length && seats.length < offer.maxSeats ? [...seats, seat] : others;
    });
  const showIssued = (link: OrderLink) => {
    setIssued(link);
    setChosen([]);
    refresh();
  };
  return (
    <Page
      title={`Box office of ${offer.performance}`}
      where={
        <>
          <a href={`/sale?event=${eventId}`}>Sale</a> <b>Box office</b>
        </>
      }
      heading={`Issue tickets for ${offer.performance}`}
      lead="This also works for blocked seats, and before and after the online sale. No card is charged."
    >
      <FailureMessage failure={failure} showsCode={false} />
      {issued !== null ? (
        <IssuedOrder link={issued} onDone={() => setIssued(null)} />
      ) : (
        <div class={styles['office']}>
          <section aria-label="Seats">
            <label>
              Section
              <select class="field" value={part} onChange={({ currentTarget }) => setPart(Number(currentTarget.value))}>
                {offer.parts.map((name, index) => (
                  <option key={index} value={index}>
                    {name}
                  </option>
                ))}
              </select>
            </label>
            <SeatButtons seats={value?.seats ?? []} chosen={chosen} onToggle={toggle} />
          </section>
          <IssueForm url={`${url}/orders`} offer={offer} chosen={chosen} onRemove={toggle} onIssued={showIssued} />
        </div>
      )}
    </Page>
  );
}

interface IssueFormProps {
  readonly url: string;
  readonly offer: SeatOffer;
  readonly chosen: readonly OfferedSeat[];
  readonly onRemove: (seat: OfferedSeat) => void;
  readonly onIssued: (link: OrderLink) => void;
}

function IssueForm({ url, offer: { currency, maxSeats }, chosen, onRemove, onIssued }: IssueFormProps) {
  const [kind, setKind] = useState<IssueKind>('box-office');
  const [failure, setFailure] = useState<Failure | null>(null);
  const [isSending, setSending] = useState(false);
  // A request without an outcome keeps its key, so that sending it again issues nothing twice.
  const key = useRef(newKey());
  const priceOf = ({ price }: OfferedSeat): number | null => (kind === 'guest' ? 0 : price);
  const total = { amount: chosen.reduce((sum, seat) => sum + (priceOf(seat) ?? 0), 0), currency };
  const lacksPrice = chosen.some((seat) => priceOf(seat) === null);
  const isReady = chosen.length > 0 && !lacksPrice;
  const money = (amount: number | null): string => (amount === null ? 'no price' : formatMoney({ amount, currency }));

  const submit = async (event: Event) => {
    event.preventDefault();
    if (isSending || !isReady) return;
    const contact = Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement));
    const seats = chosen.map(({ seatId }) => seatId);
    const body: IssueRequest = { ...contact, kind, seats, expectedTotal: total, key: key.current };
    setSending(true);
    const reply = await sendRequest<OrderLink>(url, { method: 'POST', body });
    setSending(false);
    if (reply.ok) return onIssued(reply.value);
    if (isRefusal(reply) && reply.problem?.code !== 'IDEMPOTENCY_IN_FLIGHT') key.current = newKey();
    setFailure(explained(reply, chosen));
  };
  return (
    <form onSubmit={(event) => void submit(event)}>
      <div class="choice" role="group" aria-label="Kind of ticket">
        {Object.entries(KINDS).map(([value, name]) => (
          <button key={value} type="button" aria-pressed={kind === value} onClick={() => setKind(value as IssueKind)}>
            {name}
          </button>
        ))}
      </div>
      <ul aria-label="Chosen seats">
        {chosen.map((seat) => (
          <li key={seat.seatId}>
            <span>{describeOffered(seat)}</span>
            {money(priceOf(seat))}
            <button
              type="button"
              class="button plain small"
              aria-label={`Remove ${seat.place}`}
              onClick={() => onRemove(seat)}
            >
              Remove
            </button>
          </li>
        ))}
      </ul>
      {chosen.length === 0 && <p class="quiet">Choose up to {maxSeats} seats.</p>}
      {lacksPrice && (
        <p role="alert" class="bad">
          A seat without a price cannot be sold. Choose “{KINDS.guest}”, or give it a price in the event file.
        </p>
      )}
      {chosen.length === maxSeats && <p role="status">An order can have no more than {maxSeats} seats.</p>}
      <label>
        Name (optional)
        <input class="field" name="name" maxLength={200} autocomplete="off" dir="auto" />
      </label>
      <label>
        Email, to send the tickets (optional)
        <input class="field" name="email" inputMode="email" autocomplete="off" />
      </label>
      <FailureMessage failure={failure} showsCode={false} />
      <button type="submit" class="button main large" disabled={!isReady} aria-disabled={isSending}>
        {kind === 'guest'
          ? `Issue ${countOf(chosen.length, 'guest ticket')}`
          : `Issue ${countOf(chosen.length, 'ticket')}${lacksPrice ? '' : ` for ${formatMoney(total)}`}`}
      </button>
    </form>
  );
}
