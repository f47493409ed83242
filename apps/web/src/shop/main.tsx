// One script has everything from the events to the ticket, so that no file can fail in the middle of a purchase.
// tests/browser/first-visit.test.ts limits its size, and lists the requests of a purchase.
import '@fontsource-variable/atkinson-hyperlegible-next/wght.css';
import '../theme/layers.css';
import { render } from 'preact';
import { ErrorBoundary } from 'preact-iso/lazy';
import { LocationProvider, Route, Router } from 'preact-iso/router';
import { Announcer } from '../page/announcer.tsx';
import { guardMainButtons } from '../page/double-tap.ts';
import { onDemand } from '../page/on-demand.tsx';
import { followTranslators } from '../page/translated-text.ts';
import { ChallengePage } from './basket/challenge-page.tsx';
import { EventsPage } from './events-page.tsx';
import { HallPage } from './hall-page.tsx';
import { NotFound } from './not-found.tsx';
import { loadSettings } from './settings.ts';
import { TicketPage } from './tickets/ticket-page.tsx';
import { TicketsPage } from './tickets/tickets-page.tsx';

const DoorPage = onDemand(() => import('./door/door-page.tsx'));

followTranslators();
guardMainButtons();
void loadSettings();
document.querySelector('#fallback')?.remove();
render(
  <LocationProvider scope={/^\/($|hall\/|tickets)/}>
    <ErrorBoundary>
      <Router>
        <Route path="/" component={EventsPage} />
        <Route path="/hall/:eventId" component={HallPage} />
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
