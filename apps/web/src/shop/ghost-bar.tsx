/** The bar at the bottom of a shop that links to its console. The buyers of other shops do not load its contents. */
import { signal } from '@preact/signals';
import type { SeatingPlan } from '@seatlog/contracts';
import { useEffect } from 'preact/hooks';
import styles from './ghost-bar.module.css';
import type { GhostControls } from './ghost-controls.tsx';
import { settings } from './settings.ts';

const controls = signal<typeof GhostControls | null>(null);

/** Unlike `onDemand`, this leaves the bar empty after a failure, because a reload would interrupt a purchase. */
async function loadControls(): Promise<void> {
  try {
    const { GhostControls: loaded } = await import('./ghost-controls.tsx');
    controls.value = loaded;
  } catch {
    // The next page with this bar tries again.
  }
}

export function GhostBar({ plan }: { readonly plan: SeatingPlan }) {
  const { consoleUrl = null } = settings.value ?? {};
  useEffect(() => {
    if (consoleUrl !== null) void loadControls();
  }, [consoleUrl]);
  if (consoleUrl === null) return null;
  const Controls = controls.value;
  return <footer class={styles['bar']}>{Controls !== null && <Controls plan={plan} consoleUrl={consoleUrl} />}</footer>;
}
