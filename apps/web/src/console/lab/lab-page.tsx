import type { LabCatalogue, LabRunSummary } from '@seatlog/view-contracts';
import { useLocation } from 'preact-iso/router';
import { capabilities } from '../capabilities.ts';
import { Command, Loading, Page } from '../page.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { countOf, formatDateTime } from '../../page/formats.ts';
import { focusHeading } from '../../page/use-title.ts';
import styles from './lab.module.css';
import { RunForm } from './run-form.tsx';

const INTERVAL_MS = 5000;
const FIRST_STUDIES = new Set(['on-sale', 'how-many-partitions', 'which-acks']);
const QUESTION = 'What does a setting cost, and what does it lose?';
const LEAD =
  'The lab starts a cluster of its own, measures every combination of the settings, and checks every record afterwards.';

export default function LabPage() {
  const { query } = useLocation();
  const { value: catalogue, failure } = usePolled<LabCatalogue>('/api/lab/experiments', null);
  const { value: runs } = usePolled<readonly LabRunSummary[]>(catalogue && '/api/lab/runs', INTERVAL_MS);
  const study = catalogue?.studies.find(({ name }) => name === query['experiment']);
  const inTerminal = <InTerminal experiment={query['experiment']} isStudy={study !== undefined} />;
  if (failure?.status === 404)
    return (
      <Page title="Lab" heading={QUESTION} lead={failure.problem?.detail}>
        {inTerminal}
      </Page>
    );
  if (catalogue === null || capabilities.value === null) return <Loading failure={failure} />;

  const experiment = catalogue.experiments.find(({ name }) => name === query['experiment']);
  const replay = catalogue.replays.find(({ name }) => name === query['replay']);
  const first = catalogue.studies.filter(({ name }) => FIRST_STUDIES.has(name));
  const running = runs?.find(({ state }) => state === 'running');
  return (
    <Page
      title="Lab"
      where={
        <>
          <b>Lab</b>
          <span>New run</span>
          {(experiment ?? study) && <code>{query['experiment']}</code>}
        </>
      }
      heading={(experiment ?? study ?? replay)?.question ?? QUESTION}
      lead={LEAD}
    >
      {running !== undefined && (
        <p class="message">
          A run is using this machine. <a href={`/lab/${running.id}`}>Watch {running.name}</a>
        </p>
      )}
      {Object.keys(query).length === 0 && (
        <div class={`${styles['lists']} ${styles['start']}`}>
          <Questions title="Start here: a few minutes each" items={first} href="/lab?experiment=" />
        </div>
      )}
      {capabilities.value.mode === 'lab' ? (
        <RunForm catalogue={catalogue} experiment={experiment} isStudy={study !== undefined} />
      ) : (
        inTerminal
      )}
      <div class={styles['lists']}>
        <section>
          <h2>Runs</h2>
          {runs?.length === 0 && (
            <p class="quiet">There are no runs yet. Those that you start in a terminal also appear here.</p>
          )}
          <ul>
            {runs?.map(({ id, name, createdAt, cells, state }) => (
              <li key={id}>
                <a href={`/lab/${id}`}>
                  {name}, {formatDateTime(createdAt)}
                </a>
                <span class={state === 'failed' ? 'bad' : 'quiet'}>
                  {countOf(cells, 'combination')}, {state}
                </span>
              </li>
            ))}
          </ul>
        </section>
        <div>
          <Questions
            title="Replays, step by step"
            items={catalogue.replays}
            href="/lab?level=replay&repeats=1&replay="
          />
          <Questions title="Studies of a sale" items={catalogue.studies} href="/lab?experiment=" />
          <Questions title="Experiments on the broker" items={catalogue.experiments} href="/lab?experiment=" />
        </div>
      </div>
    </Page>
  );
}

function InTerminal({ experiment, isStudy }: { readonly experiment: string | undefined; readonly isStudy: boolean }) {
  const name = experiment?.match(/^[\w-]+$/)?.[0] ?? 'acks-and-death';
  return (
    <p>
      Start a run in a terminal:{' '}
      <Command text={isStudy ? `npx seatlog load ${name}` : `npx seatlog lab run ${name} --repeats 1`} />
    </p>
  );
}

interface QuestionsProps {
  readonly title: string;
  readonly items: LabCatalogue['replays'];
  /** Followed by the name of an item. */
  readonly href: string;
}

function Questions({ title, items, href }: QuestionsProps) {
  const showForm = () => {
    focusHeading();
    scrollTo(0, 0);
  };
  return (
    <section>
      <h2>{title}</h2>
      <ul>
        {items.map(({ name, question }) => (
          <li key={name}>
            <a href={`${href}${name}`} onClick={showForm}>
              {question}
            </a>
            <code class="quiet">{name}</code>
          </li>
        ))}
      </ul>
    </section>
  );
}
