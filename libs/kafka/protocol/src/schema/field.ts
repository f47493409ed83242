/**
 * Functions to declare message schemas. One declaration covers all versions: the properties are in wire order, each
 * field lists the versions in which it exists, and the TypeScript types of decoded and encoded values are inferred
 * from it.
 *
 *     const request = {
 *       groupId: string('0+'),
 *       groupInstanceId: string('5+', { nullable: '5+', default: null }),
 *       protocols: array('0+', { name: string('0+'), metadata: bytes('0+') }),
 *     };
 */
import type { VersionRange } from './version-range.ts';

export interface Scalars {
  boolean: boolean;
  int8: number;
  int16: number;
  uint16: number;
  int32: number;
  int64: number;
  string: string;
  uuid: string;
  bytes: Uint8Array;
}

export type ScalarName = keyof Scalars;

/** Record batches. Decoding returns a single view; encoding also accepts several ranges. */
export type RecordBytesInput = Uint8Array | readonly Uint8Array[];

export interface FieldOptions<Default> {
  /** Versions in which null is allowed. */
  readonly nullable?: VersionRange;
  /** Value of the field if it is omitted, or if the decoded version does not have it. */
  readonly default?: Default;
  /** Versions without this field drop its value silently. Otherwise encoding a non-default value throws. */
  readonly ignorable?: true;
  readonly tag?: number;
  /** Versions in which the field is tagged. Default: all flexible versions that have the field. */
  readonly tagged?: VersionRange;
}

declare const OUTPUT: unique symbol;
declare const INPUT: unique symbol;
declare const OMITTABLE: unique symbol;

export type FieldShape =
  | { readonly type: 'scalar'; readonly scalar: ScalarName }
  | { readonly type: 'records' }
  | { readonly type: 'struct'; readonly fields: Fields }
  | { readonly type: 'scalars'; readonly scalar: ScalarName }
  | { readonly type: 'structs'; readonly fields: Fields };

export interface Field<Output = unknown, Input = unknown, Omittable extends boolean = boolean> {
  readonly shape: FieldShape;
  readonly versions: VersionRange;
  readonly options: FieldOptions<unknown>;
  readonly [OUTPUT]?: Output;
  readonly [INPUT]?: Input;
  readonly [OMITTABLE]?: Omittable;
}

export interface Fields {
  readonly [name: string]: Field;
}

type OrNull<Value, Options> = Options extends { readonly nullable: string } ? Value | null : Value;

/** A field is optional if it has a default, or if some version does not have it. */
type IsOmittable<Versions, Options> = Options extends
  | { readonly default: unknown }
  | { readonly tag: number }
  | { readonly ignorable: true }
  ? true
  : Versions extends '0+'
    ? false
    : true;

type OutputOfField<F> = F extends { readonly [OUTPUT]?: infer Output } ? Output : never;
type InputOfField<F> = F extends { readonly [INPUT]?: infer Input } ? Input : never;
type OmittableNames<F extends Fields> = {
  [Name in keyof F]: F[Name] extends { readonly [OMITTABLE]?: infer Omittable }
    ? [Omittable] extends [true]
      ? Name
      : never
    : never;
}[keyof F];

/** Decoded type. Contains every field, even if the version does not have it. */
export type OutputOf<F extends Fields> = { -readonly [Name in keyof F]: OutputOfField<F[Name]> };

export type Immutable<T> = T extends Uint8Array ? T : { readonly [Name in keyof T]: Immutable<T[Name]> };

type Simplify<T> = { [Name in keyof T]: T[Name] };

/** Input type of the encoder. Fields with a default, and fields that some version does not have, are optional. */
export type InputOf<F extends Fields> = Simplify<
  { readonly [Name in Exclude<keyof F, OmittableNames<F>>]: InputOfField<F[Name]> } & {
    readonly [Name in OmittableNames<F>]?: InputOfField<F[Name]> | undefined;
  }
>;

type ScalarField<Name extends ScalarName, V, O> = Field<
  OrNull<Scalars[Name], O>,
  OrNull<Scalars[Name], O>,
  IsOmittable<V, O>
>;

type NoOptions = FieldOptions<never>;

function scalar<Name extends ScalarName>(name: Name) {
  return <const V extends VersionRange, const O extends FieldOptions<Scalars[Name] | null> = NoOptions>(
    versions: V,
    options?: O,
  ): ScalarField<Name, V, O> => ({
    shape: { type: 'scalar', scalar: name },
    versions,
    options: options ?? {},
  });
}

export const boolean = scalar('boolean');
export const int8 = scalar('int8');
export const int16 = scalar('int16');
export const uint16 = scalar('uint16');
export const int32 = scalar('int32');
export const int64 = scalar('int64');
export const string = scalar('string');
export const uuid = scalar('uuid');
export const bytes = scalar('bytes');

/**
 * Record batches, which are passed through without a copy. Defaults to null, or to no bytes if the field is not
 * nullable.
 */
export function records<const V extends VersionRange, const O extends FieldOptions<null> = NoOptions>(
  versions: V,
  options?: O,
): Field<OrNull<Uint8Array, O>, OrNull<RecordBytesInput, O>, IsOmittable<V, O>> {
  return { shape: { type: 'records' }, versions, options: options ?? {} };
}

/** A nested structure. Defaults to the defaults of its fields, unless `default` is null. */
export function struct<const V extends VersionRange, F extends Fields, const O extends FieldOptions<null> = NoOptions>(
  versions: V,
  fields: F,
  options?: O,
): Field<OrNull<OutputOf<F>, O>, OrNull<InputOf<F>, O>, IsOmittable<V, O>> {
  return { shape: { type: 'struct', fields }, versions, options: options ?? {} };
}

type ElementOutput<E> = E extends ScalarName ? Scalars[E] : E extends Fields ? OutputOf<E> : never;
type ElementInput<E> = E extends ScalarName ? Scalars[E] : E extends Fields ? InputOf<E> : never;

/** An array of scalars (given by name) or of structures. Defaults to an empty array, unless `default` is null. */
export function array<
  const V extends VersionRange,
  E extends ScalarName | Fields,
  const O extends FieldOptions<null> = NoOptions,
>(
  versions: V,
  element: E,
  options?: O,
): Field<OrNull<ElementOutput<E>[], O>, OrNull<readonly ElementInput<E>[], O>, IsOmittable<V, O>> {
  const shape: FieldShape =
    typeof element === 'string' ? { type: 'scalars', scalar: element } : { type: 'structs', fields: element };
  return { shape, versions, options: options ?? {} };
}
