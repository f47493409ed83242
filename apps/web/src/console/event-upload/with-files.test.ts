import { expect, it } from 'vitest';
import { withFiles, withId } from './with-files.ts';

const filesOf = (...names: string[]) => names.map((name) => ({ name, base64: '' }));
const editor = { shownText: 'name: Gala\nplan: halls/hall.csv\n', isDone: false };

it.each([
  ['name: Jazz\nplan: hall.csv\n', 'name: Jazz\nplan: "hall (1).csv"\n'],
  ['name: Jazz\nplan: hall (1).csv # new\n', 'name: Jazz\nplan: hall (1).csv # new\n'],
  [
    'name: Jazz\nsections:\n  - {}\ntest: true',
    'name: Jazz\nplan: "hall (1).csv"\n# sections:\n#   - {}\ntest: true\n',
  ],
])('keeps the typed text %j when another plan is chosen', (text, expected) => {
  const upload = withFiles({ files: filesOf('logo.png'), text }, filesOf('hall (1).csv'), editor);
  expect(upload).toEqual({ files: filesOf('hall (1).csv', 'logo.png'), text: expected });
});

it('gives an uploaded event file the corrected plan instead of the old one', () => {
  expect(withFiles({ files: filesOf('gala.yaml', 'hall.csv') }, filesOf('hall (1).csv'), editor)).toEqual({
    files: filesOf('hall (1).csv', 'gala.yaml'),
    text: 'name: Gala\nplan: "hall (1).csv"\n',
  });
});

it.each([
  ['name: hall\nid: hall # new\nplan: hall.csv', 'name: hall\nid: "007" # new\nplan: hall.csv'],
  ['{"name":"hall","id":"hall"}', '{"name":"hall","id":"007"}'],
])('gives %j the id of another event', (text, expected) => {
  expect(withId(text, 'hall', '007')).toBe(expected);
});

it('begins a new event with the plan of one that has gone on sale', () => {
  const upload = { files: filesOf('hall.csv'), text: editor.shownText };
  expect(withFiles(upload, filesOf('hall.csv'), { ...editor, isDone: true })).toEqual({ files: filesOf('hall.csv') });
});
