/** Returns the JSON that the server has written into the document, or null if it has written none. */
export function readDocumentData(): unknown {
  return JSON.parse(document.querySelector('#data')?.textContent ?? 'null');
}
