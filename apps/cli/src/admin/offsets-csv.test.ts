import { expect, it } from 'vitest';
import { formatOffsetsCsv, offsetsByGroup, parseOffsetsCsv } from './offsets-csv.ts';

function read(text: string, groupId = 'g') {
  const notes: string[] = [];
  const note = (line: string) => notes.push(line);
  const offsets = offsetsByGroup(parseOffsetsCsv(text, 'f', note), [groupId], note).get(groupId) ?? [];
  return { offsets: offsets.map(({ topic, partition, offset }) => `${topic}-${partition}@${offset}`), notes };
}

it.each([
  't,0,3\nt,1,4',
  '"g","t","0","3"\n"g", "t", "1", "4"\n',
  'g , t, 0, 3,,\n\n,,,\ng\u00a0,t,1,4.0\n',
  'sep=;\ng;t;0;3\ng;t;1;4\n',
  'Offset\tNote\tTopic\tPartition\tGroup ID\n3\ta,b,c\tt\t0\tg\n4\t\tt\t1\tg\n',
  'topic;partition;offset\nt;0;3\ntopic;partition;offset\nt;1;4\nt;1;4\n',
])('reads %j', (text) => {
  expect(read(text)).toEqual({ offsets: ['t-0@3', 't-1@4'], notes: [] });
});

it('notes the rows that it ignores', () => {
  expect(read('Plan,,\nt,0,3')).toEqual({ offsets: ['t-0@3'], notes: ['warning: ignoring 1 title row(s) in f'] });
  expect(read('Plan for Monday\ngroup,topic,partition,offset\ng,t,0,3\nh,t,0,4').notes).toEqual([
    'warning: ignoring 1 title row(s) in f',
    'warning: ignoring 1 row(s) of other groups: "h"',
  ]);
});

it.each([
  ['G,t,1,4', 'the group "G" differs from "g" in letter case'],
  ['g,t,0,4', 't-0 already has the offset 3'],
  ['g,t,1,"1,234"', 'offset: "1,234" is ambiguous'],
  ['g,t,1,1,234', 'the row has more than four cells'],
  ['g,t,1,1.23457E+11', 'offset: "1.23457E+11" may have been rounded'],
  [',t,1,4', 'the group is missing'],
  ['g,t,1,', 'partition: "t" is not a whole number'],
  ['"g,t,1,4', 'a quote is not closed'],
])('refuses the row %j', (row, problem) => {
  expect(() => read(`g,t,0,3\n${row}\n`)).toThrow(`f, line 2: ${problem}`);
});

it.each([
  ['team,one', '"team,one",t,0,3\n'],
  ['=1+1', "'=1+1,t,0,3\n"],
  [' "a"\nb', '" ""a""\nb",t,0,3\n'],
])('exports the group %j as text, and reads it again', (groupId, csv) => {
  expect(formatOffsetsCsv([[groupId, 't', 0, 3]])).toBe(csv);
  expect(read(csv, groupId).offsets).toEqual(['t-0@3']);
});

it('reads a group with a comma that was exported without quotes', () => {
  expect(read('team,one,t,0,3\n', 'team,one').offsets).toEqual(['t-0@3']);
});
