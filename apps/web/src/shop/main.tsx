// A first visit loads the events and the hall with at most 8 requests and 43 kB of compressed scripts, which
// tests/browser/first-visit.test.ts checks. The other pages therefore load only when they open.
import '@fontsource-variable/atkinson-hyperlegible-next/wght.css';
import '../theme/layers.css';
import { type FunctionComponent, render } from 'preact';
import lazy, { ErrorBoundary } from 'preact-iso/lazy';
import { LocationProvider, Route, Router } from 'preact-iso/router';
import { Announcer } from '../page/announcer.tsx';
import { followTranslators } from '../page/translated-text.ts';
import { EventsPage } from './events-page.tsx';
import { HallPage } from './hall-page.tsx';
import { LoadFailure } from './load-failure.tsx';
import { NotFound } from './not-found.tsx';
import { loadSettings } from './settings.ts';
import { TicketPage } from './tickets/ticket-page.tsx';
import { TicketsPage } from './tickets/tickets-page.tsx';

const onDemand = <Props,>(load: () => Promise<FunctionComponent<Props>>) => lazy(() => load().catch(() => LoadFailure));
const WaitingPage = onDemand(async () => (await import('./waiting-room/waiting-page.tsx')).WaitingPage);
const DoorPage = onDemand(async () => (await import('./door/door-page.tsx')).default);

followTranslators();
void loadSettings();
render(
  <LocationProvider scope={/^\/($|hall\/|tickets)/}>
    <ErrorBoundary>
      <Router>
        <Route path="/" component={EventsPage} />
        <Route path="/hall/:eventId" component={HallPage} />
        <Route path="/hall/:eventId/queue" component={WaitingPage} />
        <Route path="/hall/:eventId/payment/:orderId" component={ChallengePage} />
        <Route path="/tickets" component={TicketsPage} />
        <Route path="/tickets/:token" component={TicketPage} />
        <Route path="/door" component={DoorPage} />
        <Route default component={NotFound} />
      </Router>
    </ErrorBoundary>
    <Announcer />
  </LocationProvider>,
  document.body,
);
