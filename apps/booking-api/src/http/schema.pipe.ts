/**
 * Validates route parameters against the schemas in their decorators. Replaces Nest's pipe for standard schemas, which
 * awaits every validation; our schemas are synchronous, which saves a promise per parameter.
 */
import { type ArgumentMetadata, Injectable, type PipeTransform } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

@Injectable()
export class SchemaPipe implements PipeTransform<unknown, unknown> {
  transform(value: unknown, { schema, type }: ArgumentMetadata): unknown {
    if (schema === undefined) return value;
    if (type === 'body' && typeof value !== 'object') {
      const message = `The body is ${value === undefined ? 'missing' : 'not a JSON object'}`;
      throw validationProblem([{ message }]);
    }
    const result = schema['~standard'].validate(value);
    if (result instanceof Promise) throw new TypeError('route schemas must validate synchronously');
    if (result.issues !== undefined) throw validationProblem(result.issues);
    return result.value;
  }
}

function validationProblem(issues: readonly Issue[]): BookingProblem {
  const fieldIssues = issues.map(({ path = [], message }) => ({
    field: path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.'),
    message,
  }));
  const detail = fieldIssues.map(({ field, message }) => (field === '' ? message : `${field}: ${message}`)).join('; ');
  return new BookingProblem('VALIDATION', detail, { members: { issues: fieldIssues } });
}
