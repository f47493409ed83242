import type { ReadonlySignal } from '@preact/signals';
import type { LayoutSection } from '@seatlog/seating-plans';
import type { Heading } from './headings.ts';
import { colourOfSection } from './map-theme.ts';
import type { MapView } from './map-view.ts';
import styles from './seat-map.module.css';
import { hallTexts as texts } from './hall-texts.ts';

interface SectionNamesProps {
  readonly headings: ReadonlySignal<readonly Heading[]>;
  readonly view: ReadonlySignal<MapView>;
  /** By section. */
  readonly freeSeats: ReadonlySignal<readonly number[]>;
  readonly onOpen: (section: LayoutSection) => void;
}

/** Names and prices next to the sections. They open the section. */
export function SectionNames({ headings, view, freeSeats, onOpen }: SectionNamesProps) {
  const { scale, x, y } = view.value;
  return (
    <div class={styles['names']}>
      {headings.value.map(({ section, name, title, price, turn, isHidden, coversSeats, ...at }) => (
        <button
          key={section.index}
          type="button"
          data-section={section.index}
          data-kind={isHidden ? 'hidden' : section.heading === null || section.isStanding ? 'free' : 'fixed'}
          data-covers={coversSeats}
          style={`transform:translate(${at.x * scale + x}px,${at.y * scale + y}px) rotate(${turn}rad) translate(-50%,-50%)`}
          onClick={() => onOpen(section)}
        >
          <b>{name}</b>
          {title !== '' && ` ${title}`}{' '}
          <b dir="ltr" data-price={colourOfSection(section)}>
            {price}
          </b>
          <span class="sr-only">, {texts.available(freeSeats.value[section.index] ?? 0)}</span>
        </button>
      ))}
    </div>
  );
}
