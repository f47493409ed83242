import '@fontsource-variable/atkinson-hyperlegible-next/wght.css';
import '../theme/layers.css';
import { render } from 'preact';
import lazy, { ErrorBoundary } from 'preact-iso/lazy';
import { LocationProvider, Route, Router } from 'preact-iso/router';
import { Announcer } from '../page/announcer.tsx';
import { WaitingPage } from '../waiting-room/waiting-page.tsx';
import { EventsPage } from './events-page.tsx';
import { HallPage } from './hall-page.tsx';
import { NotFound } from './not-found.tsx';
import { loadSettings } from './settings.ts';

const ChallengePage = lazy(() => import('../basket/challenge-page.tsx').then((module) => module.ChallengePage));
const TicketsPage = lazy(() => import('../tickets/tickets-page.tsx').then((module) => module.TicketsPage));
const TicketPage = lazy(() => import('../tickets/ticket-page.tsx').then((module) => module.TicketPage));
const DoorPage = lazy(() => import('../door/door-page.tsx'));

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
