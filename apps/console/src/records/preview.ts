const MAX_BYTES = 240;

/** Returns the start of a key or value as one line of text. Bytes that cannot be printed become dots. */
export function preview(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null';
  const text = new TextDecoder().decode(bytes.subarray(0, MAX_BYTES)).replaceAll(/[\p{C}\uFFFD]/gu, '·');
  return bytes.length > MAX_BYTES ? `${text}…` : text;
}

const MAX_VALUE_BYTES = 16_384;

/** Indents JSON without changing its numbers. Other values stay one line. */
export function formatValue(bytes: Uint8Array | null): string {
  if (bytes === null || bytes.length > MAX_VALUE_BYTES) return preview(bytes);
  const { rawJSON } = JSON as unknown as { readonly rawJSON: (text: string) => unknown };
  const keepDigits = (_: string, value: unknown, context?: { readonly source: string }): unknown =>
    typeof value === 'number' && context !== undefined ? rawJSON(context.source) : value;
  try {
    return JSON.stringify(JSON.parse(new TextDecoder().decode(bytes), keepDigits), null, 2);
  } catch {
    return preview(bytes);
  }
}
