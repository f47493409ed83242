import { expect, it } from 'vitest';
import { parsePrincipalMappingRules } from './ssl-principal-mapper.ts';

it('maps a subject with the first rule that matches all of it', () => {
  const rules = 'RULE:CN=(.*?),OU=Shop/$1/L, RULE:^CN=(.*?),O=(.*?)$/$1@$2/';
  const subjects = ['CN=Alice,OU=Shop', 'CN=Bob,O=Arena', 'CN=Eve,OU=Shops'];
  expect(subjects.map(parsePrincipalMappingRules(rules))).toEqual(['alice', 'Bob@Arena', null]);
  expect(parsePrincipalMappingRules(`${rules},DEFAULT`)('CN=Eve')).toBe('CN=Eve');
  expect(() => parsePrincipalMappingRules('RULE:CN')).toThrow(SyntaxError);
});

// The names are those of the SslPrincipalMapper of Kafka 4.4.0.
it.each([
  [String.raw`RULE:CN=(\p{Alpha}+)/$1/`, 'CN=ab', 'ab'],
  [String.raw`RULE:CN=(\p{Alpha}+)/$1/`, 'CN=Müller', null],
  [String.raw`RULE:\ACN=\Qa.b\E\z/x/`, 'CN=a.b', 'x'],
  [String.raw`RULE:CN=(\S+)/$1/`, 'CN=a\u00a0b', 'a\u00a0b'],
  [String.raw`RULE:CN=([\w-.]+)/\$$12/`, 'CN=a-b', '$a-b2'],
  ['RULE:CN=(?<name>.+)/${name}/U', 'CN=ab', 'AB'],
  ['RULE:(.*)/$1@shop/', 'CN=ab', 'CN=ab@shop@shop'],
  ['RULE:CN=(.*?)/$1@/', 'CN=ab', '@ab'],
])('S8: %s maps %s as in Java', (rule, subject, name) => {
  expect(parsePrincipalMappingRules(rule)(subject)).toBe(name);
});

it.each(['(?i)cn=.*', '.*+', '(?>a)', '[a-z&&[^b]]', String.raw`\h`, String.raw`(a)\1`, '(a*)*', '(?:(a)|b)+'])(
  'S8: refuses the pattern %s, which would mean something else',
  (pattern) => {
    expect(() => parsePrincipalMappingRules(`RULE:${pattern}/x/`)).toThrow('which is not supported');
  },
);

it.each(['$2', '$&', '${other}'])('S8: refuses the replacement %s', (replacement) => {
  expect(() => parsePrincipalMappingRules(`RULE:(.*)/${replacement}/`)).toThrow('is not a group of its pattern');
});
