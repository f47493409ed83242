import { Icon } from '../theme/icon.tsx';
import styles from './stepper.module.css';

interface StepperProps {
  /** Names of the whole, and of its buttons. */
  readonly labels: { readonly all: string; readonly fewer: string; readonly more: string };
  readonly value: number;
  /** Shown below the value on phones, which have no room for a label beside it. */
  readonly unit?: string;
  /** Of the button that increases the value. */
  readonly id?: string;
  readonly onStep: (change: -1 | 1) => void;
}

export function Stepper({ labels, value, unit, id, onStep }: StepperProps) {
  return (
    <div class={styles['stepper']} role="group" aria-label={labels.all}>
      <button type="button" aria-label={labels.fewer} onClick={() => onStep(-1)}>
        <Icon name="minus" />
      </button>
      <output>
        {value}
        {unit !== undefined && <small> {unit}</small>}
      </output>
      <button type="button" id={id} aria-label={labels.more} onClick={() => onStep(1)}>
        <Icon name="plus" />
      </button>
    </div>
  );
}
