/** Names the event of an order or an offer. A console API of 0.10.0 sends only `eventName`. */
export function performanceOf(item: { readonly eventName: string; readonly performance?: string }): string {
  return item.performance ?? item.eventName;
}
