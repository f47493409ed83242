/** Formats of the security configs that clients and brokers share. */

const LOGIN_MODULE = /^[\w.$]+\s+(?:required|requisite|sufficient|optional)\b(.*);$/is;
/** Word processors and web pages turn the quotes of a value into typographic ones. */
const OPTION =
  /\s+([^\s=;]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|[“”„]([^“”"]*)[“”"]|[‘’]([^‘’]*)[‘’]|([^\s"';]+))/gy;

/** Returns the options of a `sasl.jaas.config`, such as `Module required username="a";`, or null if it is malformed. */
export function parseJaasOptions(text: string): ReadonlyMap<string, string> | null {
  const options = LOGIN_MODULE.exec(text.trim().replace(/^(["'])(.*)\1$/s, '$2'))?.[1];
  if (options === undefined || options.replace(OPTION, '').trim() !== '') return null;
  return new Map(
    Array.from(options.matchAll(OPTION), ([, name = '', double, single, curlyDouble, curlySingle, bare = '']) => [
      name,
      (double ?? single ?? curlyDouble ?? curlySingle)?.replace(/\\(.)/g, '$1') ?? bare,
    ]),
  );
}

const PEM_BEGIN = '-----BEGIN ';
const PEM_BLOCK = /^([A-Z\d ]+)-----(.*?)-----END \1-----/s;
/** Headers of a key that is encrypted in OpenSSL's traditional format. */
const ENCRYPTION_HEADERS = /^\s*Proc-Type: ?4,ENCRYPTED\s*DEK-Info: ?([\w-]+,(?:[\dA-F]{32}|[\dA-F]{16}))/;

/**
 * Returns the blocks of a PEM text with the line breaks that OpenSSL requires. A properties file joins the lines, a
 * variable has `\n` for them, YAML indents them, and `cat` joins two blocks in one line. OpenSSL skips such a
 * certificate without an error.
 */
export function normalizePem(text: string): { readonly pem: string } | { readonly problem: string } {
  const blocks = text
    .replace(/\\[rn]/g, '\n')
    .split(PEM_BEGIN)
    .slice(1);
  if (blocks.length === 0) return { problem: 'is not a PEM file or text' };
  let pem = '';
  for (const [index, block] of blocks.entries()) {
    const [, label, content] = PEM_BLOCK.exec(block) ?? [];
    if (content === undefined) return { problem: `has no matching END line in PEM block ${index + 1}` };
    const cipher = ENCRYPTION_HEADERS.exec(content)?.[1];
    const base64 = content.replace(ENCRYPTION_HEADERS, '').replace(/[\s\u200b]/g, '');
    if (!/^[A-Za-z\d+/]+={0,2}$/.test(base64) || base64.length % 4 !== 0) {
      return { problem: `has invalid base64 in PEM block ${index + 1}` };
    }
    const headers = cipher === undefined ? '' : `Proc-Type: 4,ENCRYPTED\nDEK-Info: ${cipher}\n\n`;
    pem += `${PEM_BEGIN}${label}-----\n${headers}${base64.replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;
  }
  return { pem };
}
