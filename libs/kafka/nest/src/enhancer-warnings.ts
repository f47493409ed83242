/** Finds the enhancers that do not do for a handler what they do for an HTTP route. Each warning follows the handler's name. */
import {
  type ArgumentMetadata,
  ParseArrayPipe,
  type PipeTransform,
  StandardSchemaValidationPipe,
  type Type,
  ValidationPipe,
} from '@nestjs/common';
import { caughtTypes, type Enhancers, type Parameter } from './enhancer-lookup.ts';

/** The protected members with which Nest's two validation pipes decide whether to skip a parameter. */
interface ValidationRules {
  readonly expectedType?: Type;
  toValidate(metadata: ArgumentMetadata): boolean;
}

export function enhancerWarnings(enhancers: Enhancers): string[] {
  return [pipeWarning(enhancers.parameters), filterWarning(enhancers)].filter((warning) => warning !== undefined);
}

function pipeWarning(parameters: readonly Parameter[]): string | undefined {
  // Any other pipe may read the schema.
  if (parameters.some(({ schema, pipes }) => schema && pipes.every((pipe) => pipe instanceof ValidationPipe))) {
    return 'has a schema that no pipe validates: add @UsePipes(StandardSchemaValidationPipe)';
  }
  const pipe = parameters.flatMap(({ pipes }) => pipes).find(isValidationPipe);
  if (pipe === undefined || parameters.some(isValidated)) return undefined;
  return `has a ${pipe.constructor.name} that validates nothing: ${remedyFor(pipe, parameters)}`;
}

function isValidationPipe(pipe: PipeTransform): boolean {
  return pipe instanceof ValidationPipe || pipe instanceof StandardSchemaValidationPipe;
}

/** Nest's validation pipes skip a parameter without a decorator. */
export function skipsPlainRecord(pipe: PipeTransform): boolean {
  return isValidationPipe(pipe) && !isValidated({ index: 0, type: 'custom', pipes: [pipe] });
}

function isValidated(parameter: Parameter): boolean {
  return parameter.pipes.some((pipe) => {
    if (!isValidationPipe(pipe)) return pipe instanceof ParseArrayPipe;
    if (pipe instanceof StandardSchemaValidationPipe && parameter.schema === undefined) return false;
    const rules = pipe as unknown as ValidationRules;
    return rules.toValidate({ ...parameter, metatype: rules.expectedType ?? parameter.metatype });
  });
}

function remedyFor(pipe: PipeTransform, parameters: readonly Parameter[]): string {
  if (pipe instanceof StandardSchemaValidationPipe) return 'give a parameter @KafkaPayload({ schema })';
  return parameters.some(({ metatype }) => metatype === Array)
    ? 'give the array @KafkaPayload(new ParseArrayPipe({ items: YourClass }))'
    : 'give a parameter @KafkaPayload(), and a class as its type';
}

/** Only a call shows whether a filter returns. A global one is named in advance, because it was probably written for HTTP. */
function filterWarning({ filters, globalFilters }: Enhancers): string | undefined {
  const filter = filters.find((each) => caughtTypes(each).length === 0 || caughtTypes(each).includes(Error));
  if (filter === undefined || !globalFilters.includes(filter)) return undefined;
  return `loses its failed records without retry or onFailure, unless the global ${filter.constructor.name} rethrows their errors: set enhancers to true, or give the handler a filter that rethrows`;
}
