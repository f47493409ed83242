// The waiting page's picture of the hall. It is built as a script of its own, which `hall-picture.ts` loads.
import type { ShopSettings } from '@seatlog/contracts';
import { render } from 'preact';
import { enableMapFallback } from '../../page/map-fallback.ts';
import { followTranslators } from '../../page/translated-text.ts';
import { useLoaded } from '../../page/use-loaded.ts';
import { SpectatorMap } from '../../seat-map/spectator-map.tsx';

followTranslators();

export function showHall(container: HTMLElement, eventId: string, folded: AbortSignal): void {
  container.replaceChildren();
  render(<Picture eventId={eventId} />, container);
  folded.addEventListener('abort', () => render(null, container));
}

function Picture({ eventId }: { readonly eventId: string }) {
  const shop = useLoaded<ShopSettings>('/shop.json');
  if (shop.type === 'loaded') enableMapFallback(shop.value.mapUrl);
  return <SpectatorMap mapUrl={shop.type === 'loaded' ? shop.value.mapUrl : null} eventId={eventId} />;
}
