import type { LayoutSection } from '@seatlog/seating-plans';
import type { Basket } from './basket/basket.ts';
import type { Hall } from '../seat-map/hall.ts';
import { colourOfSection } from '../seat-map/map-theme.ts';
import { hallTexts as texts } from '../seat-map/hall-texts.ts';
import styles from './standing-room.module.css';
import { Stepper } from './stepper.tsx';

interface StandingRoomProps {
  readonly hall: Hall;
  readonly basket: Basket;
  readonly onStep: (section: LayoutSection, change: -1 | 1) => void;
}

const idOf = ({ index }: LayoutSection): string => `standing-${index}`;

export function focusStandingRoom(section: LayoutSection): void {
  document.getElementById(idOf(section))?.focus({ focusVisible: true });
}

/** Standing room has no places to choose, only a number. */
export function StandingRoom({ hall, basket, onStep }: StandingRoomProps) {
  const { layout } = hall;
  const sections = layout.sections.filter(({ isStanding }) => isStanding);
  if (sections.length === 0) return null;
  return (
    <ul class={styles['standing']} aria-label={texts.standingRoom}>
      {sections.map((section) => (
        <li key={section.name} data-price={colourOfSection(section)}>
          <p>
            <b>{section.label}</b>
            <small>
              {texts.standingLeft(section, hall.isReady ? hall.standingCounts.value[section.index] : undefined)}
            </small>
          </p>
          <b>{texts.sectionPrice(layout, section)}</b>
          <Stepper
            id={idOf(section)}
            labels={texts.standingStepper(section)}
            value={basket.countIn(section)}
            onStep={(change) => onStep(section, change)}
          />
        </li>
      ))}
    </ul>
  );
}
