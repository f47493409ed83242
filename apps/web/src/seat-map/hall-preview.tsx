/** A hall before its sale, as buyers will see it. */
import { signal } from '@preact/signals';
import { centreOf } from '@seatlog/seating-plans';
import type { SeatingPlan } from '@seatlog/contracts';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { hallTexts as texts } from './hall-texts.ts';
import { Legend } from './legend.tsx';
import { MapCamera } from './map-camera.ts';
import { followHeadings, type MapScene, showMap } from './map-canvases.ts';
import { PreviewLayout } from './preview-layout.ts';
import styles from './seat-map.module.css';
import { SectionNames } from './section-names.tsx';
import { ZoomButtons } from './zoom-buttons.tsx';

export function HallPreview({ plan }: { readonly plan: SeatingPlan }) {
  const frame = useRef<HTMLDivElement>(null);
  const { scene, forSale } = useMemo(() => createScene(plan), [plan]);
  const { layout, camera, headings } = scene;
  useEffect(() => (frame.current === null ? undefined : showMap(frame.current, scene, reportError)), [scene]);
  return (
    <figure class={styles['preview']} aria-label={texts.preview(plan.name)}>
      <div ref={frame} class={styles['map']}>
        <canvas />
        <canvas />
        <SectionNames
          headings={headings}
          view={camera.view}
          freeSeats={forSale}
          onOpen={({ bounds }) => camera.approach(centreOf(bounds), Infinity)}
        />
        <ZoomButtons camera={camera} />
      </div>
      <Legend layout={layout} prices={layout.colours} />
    </figure>
  );
}

function createScene(plan: SeatingPlan) {
  const layout = new PreviewLayout(plan);
  const camera = new MapCamera(layout);
  const seats: MapScene['seats'] = {
    lookOf: (seat) => (layout.isBlocked(seat) ? 'closed' : 'free'),
    yours: signal(new Set()),
    onSeatsChanged: () => () => {},
  };
  const forSale = layout.sections.map(
    ({ rows }) => rows.flatMap((row) => row.seats).filter((seat) => !layout.isBlocked(seat)).length,
  );
  return { scene: { seats, layout, camera, headings: followHeadings(layout, camera) }, forSale: signal(forSale) };
}
