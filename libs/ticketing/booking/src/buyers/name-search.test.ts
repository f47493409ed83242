import { expect, it } from 'vitest';
import { sortForm, surnameOf } from './name-search.ts';

it.each([
  ['Anna Müller', 'Müller'],
  ['Müller, Anna', 'Müller'],
  ['Ludwig van Beethoven', 'Beethoven'],
  ['Sam Example Jr.', 'Example'],
  ['Sam Example, Jr.', 'Example'],
  ['Amartya Sen', 'Sen'],
  ['Kai Meyer-Roth (press) +1', 'Meyer-Roth'],
  ['Cher', 'Cher'],
  ['+1', '+1'],
])('takes the surname of %s to be %s', (name, surname) => {
  expect(surnameOf(name)).toBe(surname);
});

it('sorts letters with their plain relatives', () => {
  expect(['Łukasz Ørsted', 'Yıldız', 'O’Brien', 'Þór Strauß'].map(sortForm)).toEqual([
    'lukasz orsted',
    'yildiz',
    'obrien',
    'thor strauss',
  ]);
});
