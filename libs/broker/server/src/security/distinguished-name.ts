/**
 * The subject of a certificate as Java's X500Principal writes it (RFC 2253), which is the name that Kafka matches with
 * ACLs. It is read from the DER bytes, because the name depends on the encoding of a value, which Node's text omits.
 */

/** Java has keywords for these attributes. All others are written as their OID and the hex of their DER value. */
const KEYWORDS: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
]);
/** UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString. Java 17 decodes all as UTF-8. */
const STRING_TAGS: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1e]);
const VERSION_TAG = 0xa0;
/** The subject follows the serial number, the signature algorithm, the issuer and the validity. */
const SUBJECT_INDEX = 4;

interface Element {
  readonly tag: number;
  readonly content: Buffer;
  readonly encoded: Buffer;
}

/** Returns null if the certificate is not in DER, as X.509 requires. */
export function subjectOf(certificate: Buffer): string | null {
  try {
    const fields = childrenOf(childrenOf(readElement(certificate, 0))[0]);
    const subject = fields[SUBJECT_INDEX + (fields[0]?.tag === VERSION_TAG ? 1 : 0)];
    return childrenOf(subject)
      .map((component) => childrenOf(component).map(formatAttribute).join('+'))
      .reverse()
      .join(',');
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function formatAttribute(attribute: Element): string {
  const [type, value] = childrenOf(attribute);
  if (type === undefined || value === undefined) throw new RangeError('incomplete attribute');
  const oid = formatOid(type.content);
  const keyword = KEYWORDS.get(oid);
  if (keyword === undefined || !STRING_TAGS.has(value.tag))
    return `${keyword ?? oid}=#${value.encoded.toString('hex')}`;
  const escaped = value.content
    .toString('utf8')
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (spaces) => spaces.replace(/[ \r]/g, '\\$&'));
  return `${keyword}=${escaped}`;
}

function formatOid(bytes: Buffer): string {
  const arcs: bigint[] = [];
  let arc = 0n;
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    // The first number holds two arcs.
    const first = arc < 80n ? arc / 40n : 2n;
    arcs.push(...(arcs.length === 0 ? [first, arc - 40n * first] : [arc]));
    arc = 0n;
  }
  return arcs.join('.');
}

function childrenOf(parent: Element | undefined): readonly Element[] {
  if (parent === undefined) throw new RangeError('missing element');
  const children: Element[] = [];
  for (let at = 0; at < parent.content.length;) {
    const child = readElement(parent.content, at);
    children.push(child);
    at += child.encoded.length;
  }
  return children;
}

function readElement(bytes: Buffer, at: number): Element {
  const first = bytes.readUInt8(at + 1);
  const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
  const start = at + 2 + lengthBytes;
  // For the indefinite length, which DER forbids, this throws a RangeError.
  const end = start + (first < 0x80 ? first : bytes.readUIntBE(at + 2, lengthBytes));
  if (end > bytes.length) throw new RangeError('truncated element');
  return { tag: bytes.readUInt8(at), content: bytes.subarray(start, end), encoded: bytes.subarray(at, end) };
}
