// @module-tag long
import path from 'node:path';
import { declaredDetails } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { orderColumns } from './orders/ledger-rows.ts';
import { databaseFixture } from './testing/database-fixture.ts';

/** What the driver returns for a type of PostgreSQL. It returns the others as strings. */
const DRIVER_TYPES: Readonly<Record<string, string>> = {
  bool: 'boolean',
  bytea: 'Buffer',
  date: 'Date',
  float4: 'number',
  float8: 'number',
  int2: 'number',
  int4: 'number',
  int8: 'number',
  json: 'object',
  jsonb: 'object',
  timestamp: 'Date',
  timestamptz: 'Date',
  _int4: 'number[]',
  _text: 'string[]',
  _uuid: 'string[]',
};

const fixture = fixtureOfSuite(databaseFixture);

function describeColumn(name: string, type: string, isNullable: boolean, hasDefault: boolean): string {
  if (isNullable) return `${name}: ${type} | null`;
  return hasDefault ? `${name}: Generated<${type}>` : `${name}: ${type}`;
}

function declaredColumns(): string[] {
  const file = path.join(import.meta.dirname, 'schema.ts');
  const program = ts.createProgram([file], {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types: ['node'],
  });
  const checker = program.getTypeChecker();
  const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!);
  const schema = checker.getDeclaredTypeOfSymbol(exported.find(({ name }) => name === 'BookingSchema')!);
  const nameOf = (type: ts.Type): string => {
    if (checker.isArrayType(type)) return `${nameOf(type.getNumberIndexType()!)}[]`.replace('object[]', 'object');
    const name = type.getSymbol()?.name ?? checker.typeToString(checker.getBaseTypeOfLiteralType(type));
    return ['any', 'string', 'number', 'boolean', 'Date', 'Buffer'].includes(name) ? name : 'object';
  };
  return schema.getProperties().flatMap((table) =>
    checker
      .getTypeOfSymbol(table)
      .getProperties()
      .map((column) => {
        // Kysely's `ColumnType` keeps one type for each operation.
        const typeFor = (operation: string): ts.Type =>
          checker.getTypeOfSymbol(checker.getTypeOfSymbol(column).getProperty(operation) ?? column);
        return describeColumn(
          `${table.name}.${column.name}`,
          nameOf(typeFor('__select__').getNonNullableType()),
          checker.isTypeAssignableTo(checker.getNullType(), typeFor('__select__')),
          checker.isTypeAssignableTo(checker.getUndefinedType(), typeFor('__insert__')),
        );
      }),
  );
}

/** Only release 0.16.0 uses these tables. The first release that does not run beside it can drop them. */
const OF_PREVIOUS_RELEASE = ['last_event_files', 'applied_event_files', 'start_files'];

it('schema.ts declares each column that the migrations create, with its type, and no other', async () => {
  const tables = await fixture.database.introspection.getTables();
  const created = tables
    .filter(({ name }) => name !== 'schema_migrations' && !OF_PREVIOUS_RELEASE.includes(name))
    .flatMap((table) =>
      table.columns.map(({ name, dataType, isNullable, hasDefaultValue, isAutoIncrementing }) =>
        describeColumn(
          `${table.name}.${name}`,
          DRIVER_TYPES[dataType] ?? 'string',
          isNullable,
          hasDefaultValue || isAutoIncrementing,
        ),
      ),
    );
  expect(created).toContain('outbox.id: Generated<number>');
  // A fork's fields of an order have their types in `orderDetailFields`.
  const withoutDetails = (columns: string[]): string[] =>
    columns
      .filter((column) => !declaredDetails.some(({ name }) => column.startsWith(`orders.${orderColumns[name]}:`)))
      .sort();
  expect(withoutDetails(declaredColumns())).toEqual(withoutDetails(created));
});
