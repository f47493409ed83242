import type { Journey } from '@seatlog/contracts';
import { simulatedText } from '../../page/simulated-text.ts';
import { JourneyChart } from './journey-chart.tsx';
import { toDiagram } from './journey-steps.ts';
import { journeyTexts as texts } from './journey-texts.ts';

interface JourneyFigureProps {
  readonly journey: Journey;
  readonly isRefund: boolean;
  readonly isEventCancelled: boolean;
}

/** The diagram of a journey, with its headline. */
export default function JourneyFigure({ journey, isRefund, isEventCancelled }: JourneyFigureProps) {
  const diagram = toDiagram(journey, isRefund, isEventCancelled);
  const simulated = simulatedText(journey.simulated);
  if (diagram.steps.length === 0) return null;
  return (
    <>
      <header>
        <h2>{texts.headline(diagram, isRefund)}</h2>
        {diagram.respondedAt !== null && <small>{texts.waited(diagram.respondedAt)}</small>}
        {simulated !== null && <small>{simulated}</small>}
      </header>
      <JourneyChart diagram={diagram} />
    </>
  );
}
