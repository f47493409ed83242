/**
 * Returns whether a text begins like a key that lacks the BEGIN line of PEM, so that no message repeats it. That is the
 * base64 of DER, or the base64 of a whole PEM file, as a secret of Kubernetes has it.
 */
export function isEncodedKey(text: string): boolean {
  return /^(?:M[A-Za-z\d+/]{63}|LS0tLS1CRUdJT)/.test(text);
}
