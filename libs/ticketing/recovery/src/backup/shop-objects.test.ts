import { expect, it } from 'vitest';
import { describeObject, objectsAfter } from './shop-objects.ts';

it.each([
  ['  create table if not exists\n Points(id int)', ['table points']],
  ['CREATE UNLOGGED TABLE "public"."Gift Cards" (); CREATE TABLE größen ()', ['table Gift Cards', 'table größen']],
  ['CREATE TABLE a (); CREATE TABLE b (); CREATE TABLE c (); DROP TABLE a, b; ALTER TABLE c RENAME TO d', ['table d']],
  ["-- CREATE TABLE a ()\n/* CREATE TABLE b () */ SELECT 'CREATE TABLE c ()'; CREATE TEMP TABLE d ()", []],
  ['CREATE TABLE IF NOT EXISTS crm.a (); CREATE TABLE b (id int) PARTITION BY RANGE (id)', []],
  ['CREATE OR REPLACE FUNCTION f() RETURNS void AS $$ SELECT 1; CREATE TABLE a (); $$', ['function f']],
  ["DO $$ BEGIN CREATE TYPE tier AS ENUM ('gold'); END $$", ['type tier']],
])('finds what a migration creates: %s', (sql, expected) => {
  expect(objectsAfter([{ version: 10_001, name: 'some', sql, checksum: '' }]).map(describeObject)).toEqual(expected);
});
