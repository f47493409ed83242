import '@fontsource-variable/atkinson-hyperlegible-mono/wght.css';
import '@fontsource-variable/atkinson-hyperlegible-next/wght.css';
import '../theme/layers.css';
import './console.css';
import { render } from 'preact';
import { ErrorBoundary } from 'preact-iso/lazy';
import { LocationProvider, Route, Router } from 'preact-iso/router';
import { Announcer } from '../page/announcer.tsx';
import { guardMainButtons } from '../page/double-tap.ts';
import { onDemand } from '../page/on-demand.tsx';
import { followTranslators } from '../page/translated-text.ts';
import { rememberSecret } from '../page/secret-link.ts';
import { AuditPage } from './back-office/audit-page.tsx';
import { SalePage } from './back-office/sale-page.tsx';
import { watchCapabilities } from './capabilities.ts';
import { Frame } from './frame.tsx';
import { NotFound } from './page.tsx';

const ControlPage = onDemand(() => import('./control/control-page.tsx'));
const OrdersPage = onDemand(() => import('./orders/orders-page.tsx'));
const OrderPage = onDemand(() => import('./orders/order-page.tsx'));
const BoxOfficePage = onDemand(() => import('./box-office/box-office-page.tsx'));
const MailboxPage = onDemand(() => import('./orders/mailbox-page.tsx'));
const NewEventPage = onDemand(() => import('./event-upload/new-event-page.tsx'));
const ClusterPage = onDemand(() => import('./cluster/cluster-page.tsx'));
const TopicsPage = onDemand(() => import('./topics/topics-page.tsx'));
const TopicPage = onDemand(() => import('./topics/topic-page.tsx'));
const PartitionPage = onDemand(() => import('./partition/partition-page.tsx'));
const SegmentsPage = onDemand(() => import('./segments/segments-page.tsx'));
const BytesPage = onDemand(() => import('./bytes/bytes-page.tsx'));
const GroupsPage = onDemand(() => import('./groups/groups-page.tsx'));
const GroupPage = onDemand(() => import('./groups/group-page.tsx'));
const WalkPage = onDemand(() => import('./walk/walk-page.tsx'));
const LabPage = onDemand(() => import('./lab/lab-page.tsx'));
const RunPage = onDemand(() => import('./lab/run-page.tsx'));

rememberSecret('seatlog.operator-secret');
followTranslators();
guardMainButtons();
void watchCapabilities();
document.querySelector('#fallback')?.remove();
render(
  <LocationProvider scope={/^\/(?!api\/|shop$)/}>
    <Frame>
      <ErrorBoundary>
        <Router>
          <Route path="/sale" component={SalePage} />
          <Route path="/sale/audit" component={AuditPage} />
          <Route path="/sale/box-office" component={BoxOfficePage} />
          <Route path="/control" component={ControlPage} />
          <Route path="/orders" component={OrdersPage} />
          <Route path="/orders/:id" component={OrderPage} />
          <Route path="/mailbox" component={MailboxPage} />
          <Route path="/sale/new" component={NewEventPage} />
          <Route path="/cluster" component={ClusterPage} />
          <Route path="/topics" component={TopicsPage} />
          <Route path="/topics/:topic" component={TopicPage} />
          <Route path="/topics/:topic/:partition" component={PartitionPage} />
          <Route path="/topics/:topic/:partition/segments" component={SegmentsPage} />
          <Route path="/topics/:topic/:partition/at/:offset" component={BytesPage} />
          <Route path="/groups" component={GroupsPage} />
          <Route path="/groups/:group" component={GroupPage} />
          <Route path="/walk/:step?" component={WalkPage} />
          <Route path="/lab" component={LabPage} />
          <Route path="/lab/:id" component={RunPage} />
          <Route default component={NotFound} />
        </Router>
      </ErrorBoundary>
    </Frame>
    <Announcer />
  </LocationProvider>,
  document.body,
);
