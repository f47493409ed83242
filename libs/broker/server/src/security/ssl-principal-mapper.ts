const RULE = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/gy;

/** Returns the user name for the subject of a certificate, or null if no rule matches. */
export type SslPrincipalMapper = (subject: string) => string | null;

/** Parses `ssl.principal.mapping.rules` (KIP-371). Throws a `SyntaxError`. */
export function parsePrincipalMappingRules(text: string): SslPrincipalMapper {
  if (text === '' || text.replace(RULE, '') !== '') {
    throw new SyntaxError('must be a list of DEFAULT and RULE:pattern/replacement/[LU]');
  }
  const rules = Array.from(text.matchAll(RULE), ([, pattern = '.*', replacement = '$0', letterCase]) => ({
    pattern: new RegExp(`^(?:${pattern})$`),
    replacement: replacement.replaceAll('$0', () => '$&').replaceAll('\\/', '/'),
    letterCase,
  }));
  return (subject) => {
    const rule = rules.find(({ pattern }) => pattern.test(subject));
    if (rule === undefined) return null;
    const name = subject.replace(rule.pattern, rule.replacement);
    if (rule.letterCase === 'L') return name.toLowerCase();
    return rule.letterCase === 'U' ? name.toUpperCase() : name;
  };
}
