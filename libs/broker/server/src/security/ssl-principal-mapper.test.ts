import { expect, it } from 'vitest';
import { parsePrincipalMappingRules } from './ssl-principal-mapper.ts';

it('maps a subject with the first rule that matches all of it', () => {
  const rules = 'RULE:CN=(.*?),OU=Shop/$1/L, RULE:^CN=(.*?),O=(.*?)$/$1@$2/';
  const subjects = ['CN=Alice,OU=Shop', 'CN=Bob,O=Arena', 'CN=Eve,OU=Shops'];
  expect(subjects.map(parsePrincipalMappingRules(rules))).toEqual(['alice', 'Bob@Arena', null]);
  expect(parsePrincipalMappingRules(`${rules},DEFAULT`)('CN=Eve')).toBe('CN=Eve');
  expect(() => parsePrincipalMappingRules('RULE:CN')).toThrow(SyntaxError);
});
