/** The seat map, the basket and the payment. */
import { computed, signal, type Signal, useSignal } from '@preact/signals';
import type { HallSnapshot, SeatingPlan, ShopSettings } from '@seatlog/contracts';
import { performanceName, type SeatWish } from '@seatlog/seating-plans';
import { useLocation } from 'preact-iso/router';
import { useCallback, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { BasketPanel } from './basket/basket-panel.tsx';
import { Basket } from './basket/basket.ts';
import { HoldDialog } from './basket/hold-dialog.tsx';
import { createHolds } from './basket/holds.ts';
import { Payment } from './basket/payment.ts';
import { DrawingBoundary } from '../seat-map/drawing-boundary.tsx';
import { Hall } from '../seat-map/hall.ts';
import { Legend } from '../seat-map/legend.tsx';
import { sameSection } from '../seat-map/same-section.ts';
import { SeatList } from '../seat-map/seat-list.tsx';
import { SeatMap } from '../seat-map/seat-map.tsx';
import { Icon } from '../theme/icon.tsx';
import { isNarrow } from '../theme/theme.ts';
import { openWaitingPage } from './waiting-room/hand-over.ts';
import { type Turn, useTurn } from './waiting-room/use-turn.ts';
import { identifyBuyer as userId, isKnownBuyer } from './buyer.ts';
import { formatStart } from '../page/formats.ts';
import { GhostBar } from './ghost-bar.tsx';
import styles from './hall-page.module.css';
import { hallTexts as texts } from '../seat-map/hall-texts.ts';
import { NotFound } from './not-found.tsx';
import { About, FoldedAbout } from './organiser.tsx';
import { Prices } from './prices.tsx';
import { useSale } from './sale-window.ts';
import { settings } from './settings.ts';
import { shopTexts } from './shop-texts.ts';
import { StandingRoom } from './standing-room.tsx';
import { lengthOf } from './text-length.ts';
import { keepPlanOfOrder } from './tickets/plan-of-order.ts';
import { refreshTickets } from './tickets/ticket-refresh.ts';
import { Toolbar, type HallView } from './toolbar.tsx';
import { TopBar } from './top-bar.tsx';
import { useKeptFocus } from './use-kept-focus.ts';
import { type Loaded, useLoaded } from '../page/use-loaded.ts';
import { useTitle } from '../page/use-title.ts';

export function HallPage({ params }: { readonly params?: Readonly<Record<string, string>> }) {
  const eventId = params?.['eventId'] ?? '';
  const shop = settings.value;
  // A changed plan has a new revision. Until the map reports one, any revision will do.
  const [revision, setRevision] = useState<number | null>(null);
  const query = revision === null ? '' : `?revision=${revision}`;
  const plan = useLoaded<SeatingPlan>(shop === null ? null : `${shop.mapUrl}/halls/${eventId}${query}`);
  // A revision is missing if the event has changed again. The previous plan stays until its map reports that one.
  const shown = useRef<SeatingPlan | null>(null);
  if (plan.type === 'loaded') shown.current = plan.value;
  if (shown.current?.eventId !== eventId) shown.current = null;
  const turn = useTurn(eventId, shop?.waitingRoom ?? false, revision === null ? null : shown.current);
  const mayBeOver = Date.parse(shown.current?.saleEndsAt ?? '') < Date.now();
  const states = useLoaded<HallSnapshot>(mayBeOver ? `${shop?.mapUrl}/halls/${eventId}/snapshot` : null);
  const isOver = states.type === 'loaded' && states.value.isOver === true;
  if (isOver || (plan.type === 'missing' && shown.current === null)) return <NotFound text={shopTexts.eventNotFound} />;
  if (shop === null || shown.current === null || turn.type === 'asking') return <Skeleton plan={plan} turn={turn} />;
  return (
    <HallView key={eventId} plan={shown.current} shop={shop} turnEndsAt={turn.endsAt} onNewRevision={setRevision} />
  );
}

interface HallViewProps {
  readonly plan: SeatingPlan;
  readonly shop: ShopSettings;
  /** Null unless the visitor comes from the queue. */
  readonly turnEndsAt: number | null;
  readonly onNewRevision: (revision: number) => void;
}

/** A change of the event replaces these, but not the page, which has the focus and what the buyer has typed. */
interface HallModels {
  readonly hall: Hall;
  readonly basket: Basket;
  readonly payment: Payment;
  readonly openSection: Signal<number | null>;
}

function HallView({ plan, shop, turnEndsAt, onNewRevision }: HallViewProps) {
  const navigation = useRef(useLocation());
  const { view: requestedView = isNarrow.peek() ? 'list' : 'map' } = navigation.current.query;
  const view = useSignal<HallView>(requestedView === 'list' ? 'list' : 'map');
  const previous = useRef<HallModels | null>(null);
  const { hall, basket, payment, openSection } = useMemo(() => {
    const hall = new Hall(plan, shop.mapUrl, onNewRevision);
    const onPlaceRequired = () => openWaitingPage(plan.eventId);
    const holds = createHolds(plan.eventId, shop.baskets);
    const basket = new Basket({ hall, holds, onPlaceRequired });
    const onAccepted = (token: string) => {
      // The visitor has left, or the payment of a newer revision has taken over the attempt.
      if (payment.isClosed) return;
      keepPlanOfOrder(token, plan);
      navigation.current.route(`/tickets/${token}`);
    };
    // Back from the bank leads to the page of the payment.
    const onChallenge = (orderId: string, challengeUrl: string) => {
      navigation.current.route(`/hall/${plan.eventId}/payment/${orderId}`);
      location.assign(challengeUrl);
    };
    const isTraced = shop.consoleUrl !== null;
    const payment = new Payment({ layout: hall.layout, basket, holds, userId, isTraced, onAccepted, onChallenge });
    const openSection = signal(view.peek() === 'list' ? 0 : null);
    const old = previous.current;
    if (old !== null) {
      hall.continueFrom(old.hall);
      basket.continueFrom(old.basket);
      payment.continueFrom(old.payment);
      openSection.value = sameSection(old.openSection.peek(), old.hall.layout, hall.layout);
    }
    previous.current = { hall, basket, payment, openSection };
    return previous.current;
  }, [plan, shop, onNewRevision, view]);

  const name = performanceName(plan);
  useTitle(turnEndsAt === null ? name : texts.turnTitle(name));
  const focusedSeat = useKeptFocus(hall.layout);
  // Before the next paint, because a payment that is in flight during a change must not get its button back.
  useLayoutEffect(() => {
    hall.open();
    payment.open();
    basket.restore(isKnownBuyer());
    // A payment of another tab can end with a ticket. Only the count in the top bar depends on it, so a failure is not shown.
    const stopCounting = computed(() => basket.challenges.value.length > 0).subscribe((isPaying) => {
      if (!isPaying && isKnownBuyer()) void refreshTickets();
    });
    return () => {
      stopCounting();
      hall.close();
      payment.close();
      basket.close();
    };
  }, [hall, payment, basket]);

  const sale = useSale(hall);
  const isOnSale = sale.state.value === 'open';
  const hasSeats = isOnSale || sale.state.value === 'not-started';
  return (
    <div class={styles['page']}>
      <TopBar />
      <main>
        <Title plan={plan} />
        {hasSeats ? (
          <Seats
            hall={hall}
            basket={basket}
            openSection={openSection}
            view={view}
            focusedSeat={focusedSeat}
            turnEndsAt={turnEndsAt}
            isOnSale={isOnSale}
          />
        ) : (
          <ClosedSale plan={plan} isCancelled={sale.state.value === 'cancelled'} />
        )}
      </main>
      <aside class={styles['side']}>
        {!isNarrow.value && hasSeats && <Prices hall={hall} openSection={openSection} />}
        <BasketPanel hall={hall} basket={basket} payment={payment} hasHolds={shop.baskets} sale={sale} />
        {!isNarrow.value && <About plan={plan} />}
      </aside>
      {!isNarrow.value && <GhostBar plan={plan} />}
      {isOnSale && <HoldDialog key={plan.revision} basket={basket} />}
    </div>
  );
}

interface SeatsProps extends Omit<HallModels, 'payment'>, Pick<HallViewProps, 'turnEndsAt'> {
  readonly view: Signal<HallView>;
  readonly focusedSeat: number | null;
  /** Before the sale, the seats can only be looked at. */
  readonly isOnSale: boolean;
}

function Seats({ hall, basket, openSection, view, focusedSeat, turnEndsAt, isOnSale }: SeatsProps) {
  const { plan } = hall;
  const whileOnSale = (action: () => void) => {
    if (isOnSale) action();
  };
  const toggle = (seat: number) => whileOnSale(() => basket.toggle(seat));
  const choice = useSignal<SeatWish>({ count: 2 });
  const hasMapFailed = useSignal(false);
  const replaceMap = useCallback(
    (error: unknown) => {
      reportError(error);
      hasMapFailed.value = true;
      view.value = 'list';
      openSection.value = openSection.peek() ?? 0;
    },
    [hasMapFailed, view, openSection],
  );
  const show = (next: HallView) => {
    hasMapFailed.value = false;
    view.value = next;
    history.replaceState(null, '', `?view=${next}`);
    // The map begins with the whole hall.
    openSection.value = next === 'list' ? (openSection.peek() ?? 0) : null;
  };
  // The found seats come into view: the list opens their section, and the map returns to the whole hall.
  useLayoutEffect(
    () =>
      basket.found.subscribe(([seat]) => {
        if (seat !== undefined)
          openSection.value = view.peek() === 'list' ? hall.layout.rowOf(seat).section.index : null;
      }),
    [hall, basket, openSection, view],
  );
  const isMap = view.value === 'map';
  const hasOverview = isNarrow.value && isMap && openSection.value === null;
  // On phones, an open section of the map gets the whole screen.
  const hasTools = !isNarrow.value || !isMap || hasOverview;
  const standingRoom = hasTools && (
    <StandingRoom
      hall={hall}
      basket={basket}
      onStep={(section, change) => whileOnSale(() => basket.step(section, change))}
    />
  );
  return (
    <div class={styles['plan']} data-status={hall.status.value}>
      {hasTools && (
        <Toolbar
          hall={hall}
          basket={basket}
          view={view.value}
          isOnSale={isOnSale}
          choice={choice}
          onView={show}
          onFind={(wish) => whileOnSale(() => basket.suggest(wish))}
        />
      )}
      {/* At the bottom, each notice of the basket would move its buttons. */}
      {isNarrow.value && <div class={styles['above']}>{standingRoom}</div>}
      {isNarrow.value && hasTools && <FoldedAbout plan={plan} />}
      {turnEndsAt !== null && (
        <p class="message">
          <b>{texts.yourTurn}</b> {texts.turnEnds(turnEndsAt)}
        </p>
      )}
      <MapNotices hall={hall} hasMapFailed={hasMapFailed.value} />
      {isMap ? (
        <DrawingBoundary onError={replaceMap}>
          <SeatMap
            key={plan.revision}
            focusedSeat={focusedSeat}
            hall={hall}
            openSection={openSection}
            isNarrow={isNarrow.value}
            onToggle={toggle}
            onError={replaceMap}
          />
        </DrawingBoundary>
      ) : (
        <SeatList hall={hall} openSection={openSection} found={basket.found.value} onToggle={toggle} />
      )}
      <div class={styles['below']}>
        <Legend layout={hall.layout} />
        {!isNarrow.value && standingRoom}
      </div>
      {hasOverview && <Prices hall={hall} openSection={openSection} />}
    </div>
  );
}

function Title({ plan }: { readonly plan: SeatingPlan }) {
  return (
    <div class={styles['title']}>
      <BackLink />
      <h1 data-length={lengthOf(plan.name)}>{plan.name}</h1>
      <p>
        {formatStart(plan.startsAt, plan.timeZone)}
        {plan.venue !== undefined && <span>{plan.venue.name}</span>}
      </p>
    </div>
  );
}

/** Replaces the seats, because none of them is available. */
function ClosedSale({ plan, isCancelled }: { readonly plan: SeatingPlan; readonly isCancelled: boolean }) {
  return (
    <div class={styles['plan']}>
      {isNarrow.value && <FoldedAbout plan={plan} />}
      <div class={styles['closed']}>
        <h2>{isCancelled ? texts.cancelled : texts.notSold}</h2>
        <p>{isCancelled ? texts.afterCancellation : texts.afterSale}</p>
      </div>
    </div>
  );
}

/** On a narrow screen, the top bar has no link to the events. */
function BackLink() {
  return (
    <a class={styles['back']} href="/" aria-label={texts.allEvents}>
      <Icon name="left" size={20} />
    </a>
  );
}

function MapNotices({ hall, hasMapFailed }: { readonly hall: Hall; readonly hasMapFailed: boolean }) {
  return (
    <>
      {hall.status.value === 'lost' && !hall.isReady && <Unreachable />}
      {hall.progress.value !== null && <Progress {...hall.progress.value} />}
      {!hall.holds.value && <p class={styles['hint']}>{texts.holdsUnavailable}</p>}
      {hasMapFailed && (
        <p class="message" role="status">
          {texts.mapFailed}
        </p>
      )}
    </>
  );
}

function Progress({ read, of }: { readonly read: number; readonly of: number }) {
  return (
    <label class={styles['progress']}>
      {texts.building}
      <progress value={read} max={of} />
    </label>
  );
}

function Unreachable() {
  return (
    <p class="message" role="status">
      {texts.unreachable(settings.value?.mapUrl ?? '')}
    </p>
  );
}

/** Appears only if loading takes longer than usual. */
function Skeleton({ plan, turn }: { readonly plan: Loaded<SeatingPlan>; readonly turn: Turn }) {
  const lacksMap = plan.type === 'loading' && plan.hasFailed;
  const lacksTurn = turn.type === 'asking' && turn.hasFailed;
  return (
    <div class={styles['page']}>
      <TopBar />
      <main aria-busy={!lacksMap && !lacksTurn}>
        <div class={styles['title']}>
          <BackLink />
        </div>
        <div class={styles['plan']}>
          {lacksMap && <Unreachable />}
          {lacksTurn && (
            <p class="message" role="status">
              {shopTexts.turnUnavailable}
            </p>
          )}
          <div class={styles['skeleton']}>{!lacksMap && !lacksTurn && <p>{texts.loading}</p>}</div>
        </div>
      </main>
      <aside class={styles['side']} />
    </div>
  );
}
