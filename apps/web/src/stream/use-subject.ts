/** The console's stream. A tab has one connection, which is replaced when the set of watched subjects changes. */
import { signal } from '@preact/signals';
import type { SubjectEvent } from '@seatlog/view-contracts';
import { useEffect, useState } from 'preact/hooks';
import { EventSubscription, type StreamEvent } from './event-stream.ts';
import { ServerClock } from './server-clock.ts';

export const isStreamConnected = signal(true);
export const consoleClock = new ServerClock();

const listeners = new Map<(event: SubjectEvent) => void, string>();
let stream: EventSubscription | null = null;
let reconnectTimer: ReturnType<typeof setTimeout> | undefined;

/** Calls `listener` with the current state of a subject and with every change. Returns a function that stops it. */
export function watchSubject<T>(subject: string, listener: (event: SubjectEvent<T>) => void): () => void {
  const notify = (event: SubjectEvent) => listener(event as SubjectEvent<T>);
  listeners.set(notify, subject);
  scheduleReconnect();
  return () => {
    listeners.delete(notify);
    scheduleReconnect();
  };
}

/** Returns the latest state of a subject. `value` is null until it has arrived, and while `subject` is null. */
export function useSubject<T>(subject: string | null): Omit<SubjectEvent<T>, 'subject'> {
  const [event, setEvent] = useState<SubjectEvent<T> | null>(null);
  useEffect(() => (subject === null ? undefined : watchSubject<T>(subject, setEvent)), [subject]);
  return event !== null && event.subject === subject ? event : { at: 0, value: null, error: null };
}

/** Waits for the other components of the page, so that they share the new connection. */
function scheduleReconnect(): void {
  clearTimeout(reconnectTimer);
  reconnectTimer = setTimeout(() => {
    stream?.close();
    if (listeners.size === 0) return;
    const query = new URLSearchParams(Array.from(new Set(listeners.values()), (subject) => ['watch', subject]));
    stream = new EventSubscription({
      url: `/api/stream?${query}`,
      onEvent: dispatch,
      onConnection: (isConnected) => {
        isStreamConnected.value = isConnected;
      },
    });
    stream.open();
  });
}

function dispatch({ type, data }: StreamEvent): void {
  if (type === 'hello') return consoleClock.update((JSON.parse(data) as { now: number }).now);
  const event = JSON.parse(data) as SubjectEvent;
  for (const [listener, subject] of listeners) if (subject === event.subject) listener(event);
}
