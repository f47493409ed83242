/** Parts that all pages of the console are built from. */
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { announce } from '../page/announcer.tsx';
import type { Failure } from '../page/http.ts';
import { describeIssues } from '../page/invalid-fields.ts';
import { SecretForm } from '../page/secret-form.tsx';
import { useTitle } from '../page/use-title.ts';

const COPIED_MS = 2000;
/** These codes say less than the sentence before them. */
const PLAIN_CODES: ReadonlySet<string> = new Set(['BAD_REQUEST', 'VALIDATION', 'NOT_FOUND', 'CONFLICT']);

export interface PageProps {
  /** Title of the tab. */
  readonly title: string;
  /** What the page is about, in small print above the heading. Default: the title. */
  readonly where?: ComponentChildren;
  readonly actions?: ComponentChildren;
  /** The finding: one sentence that is made from the data. */
  readonly heading: ComponentChildren;
  readonly lead?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Page({ title, where = <b>{title}</b>, actions, heading, lead, children }: PageProps) {
  useTitle(title);
  return (
    <>
      <div class="heading">
        <div class="where">
          {where}
          {actions !== undefined && <span class="end">{actions}</span>}
        </div>
        <h1>{heading}</h1>
        {lead !== undefined && <p class="lead">{lead}</p>}
      </div>
      {children}
    </>
  );
}

export function NotFound() {
  return <Page title="Not found" heading="This page doesn't exist" lead="The address may be incomplete." />;
}

/** Replaces a page whose data has not arrived. */
export function Loading({ failure = null }: { readonly failure?: Failure | null }) {
  if (failure !== null) {
    return (
      <Page
        title="Not available"
        heading={failure.status === 401 ? 'This page is for operators' : "This page can't be shown"}
      >
        <FailureMessage failure={failure} />
      </Page>
    );
  }
  return (
    <div class="skeleton" role="status" aria-label="Loading">
      <div />
      <div />
      <div />
    </div>
  );
}

/** It can appear far below the button that was pressed. */
function CommandToRun({ sentence, command }: { readonly sentence: ComponentChildren; readonly command: string }) {
  const message = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    message.current?.scrollIntoView({ block: 'center' });
  }, [command]);
  return (
    <p class="message" role="alert" ref={message}>
      {sentence} <Command text={command} />
    </p>
  );
}

interface FailureProps {
  readonly failure: Failure | null;
  /** False on a page for staff who have no use for the code of a problem. */
  readonly showsCode?: boolean;
}

export function FailureMessage({ failure, showsCode = true }: FailureProps) {
  if (failure === null) return null;
  const { problem } = failure;
  if (problem?.code === 'SECRET_REQUIRED') return <SecretForm label="Operator secret" variable="OPERATOR_SECRET" />;
  const [, sentence, command] = /^(.*) `(docker [^`]+)`$/.exec(problem?.detail ?? '') ?? [];
  if (command !== undefined) return <CommandToRun sentence={sentence} command={command} />;
  return (
    <p class="message alarm" role="alert">
      {describeProblem(problem)}
      {showsCode && problem !== null && !PLAIN_CODES.has(problem.code) && <code>{problem.code}</code>}
    </p>
  );
}

function describeProblem(problem: Failure['problem']): string {
  if (problem === null) return 'The console does not respond. Check that it is running.';
  return problem.issues === undefined ? `${problem.detail} ${problem.hint}` : describeIssues(problem.issues);
}

/** Lets wide content scroll sideways, also with the keyboard. */
export function Scrolls({ label, children }: { readonly label: string; readonly children: ComponentChildren }) {
  return (
    <div class="scrolls" role="group" aria-label={label} tabIndex={0}>
      {children}
    </div>
  );
}

/** A shell command with a button that copies it. */
export function Command({ text }: { readonly text: string }) {
  const [isCopied, setCopied] = useState(false);
  const copy = async () => {
    await navigator.clipboard.writeText(text);
    announce('Copied');
    setCopied(true);
    setTimeout(() => setCopied(false), COPIED_MS);
  };
  return (
    <span class="command">
      <code>{text}</code>
      {isSecureContext && (
        <button type="button" class="button plain small" onClick={() => void copy()}>
          {isCopied ? 'Copied' : 'Copy'}
        </button>
      )}
    </span>
  );
}
