/** Turns an OpenAPI document into entries. Descriptions, examples and the names of schemas are not entries. */
interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
}

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
  readonly headers?: object;
}

interface Operation {
  readonly parameters?: readonly { name: string; in: string; required?: boolean; schema?: Schema }[];
  readonly requestBody?: Body;
  readonly responses?: Readonly<Record<string, Body>>;
}

interface OpenApiDocument {
  readonly paths?: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

const CONSTRAINT = /^(const|format|pattern|default|nullable|(exclusiveM|m)(in|ax)\w+)$/;

export function openApiEntries(text: string): string[] {
  const { paths = {}, components } = JSON.parse(text || '{}') as OpenApiDocument;

  function* ofSchema(path: string, schema: Schema, isRequest: boolean): Generator<string> {
    const { $ref, properties = {}, required = [], items, additionalProperties: values } = schema;
    const referenced = components?.schemas?.[$ref?.split('/').at(-1) ?? ''];
    for (const part of [referenced, schema.anyOf, schema.oneOf, schema.allOf].flat()) {
      if (part !== undefined) yield* ofSchema(path, part, isRequest);
    }
    for (const type of [schema.type ?? []].flat()) yield `${path}: ${type}`;
    for (const value of schema.enum ?? []) yield `${path} = ${JSON.stringify(value)}`;
    for (const [name, value] of Object.entries(schema)) {
      if (CONSTRAINT.test(name)) yield `${path} ${name} ${JSON.stringify(value)}`;
    }
    // A new required field breaks a request, but not a response.
    if (!isRequest) yield* required.map((name) => `${path}.${name} is always present`);
    else if (schema.properties !== undefined) yield `${path} requires [${required.toSorted().join(', ')}]`;
    for (const [name, property] of Object.entries(properties)) {
      yield `${path}.${name}`;
      yield* ofSchema(`${path}.${name}`, property, isRequest);
    }
    if (items !== undefined) yield* ofSchema(`${path}[]`, items, isRequest);
    if (typeof values === 'object') yield* ofSchema(`${path}.*`, values, isRequest);
  }

  function* ofBody(path: string, { content = {}, headers = {} }: Body, isRequest: boolean): Generator<string> {
    yield* Object.keys(headers).map((name) => `${path} header ${name}`);
    for (const [type, { schema = {} }] of Object.entries(content))
      yield* ofSchema(`${path} ${type} body`, schema, isRequest);
  }

  function* ofOperation(route: string, operation: Operation): Generator<string> {
    const { parameters = [], requestBody = {}, responses = {} } = operation;
    const required = parameters.filter((parameter) => parameter.required).map(({ name }) => name);
    yield `${route} requires [${required.sort().join(', ')}]`;
    for (const { in: place, name, schema = {} } of parameters) {
      yield `${route} ${place} ${name}`;
      yield* ofSchema(`${route} ${place} ${name}`, schema, true);
    }
    yield* ofBody(route, requestBody, true);
    for (const [status, response] of Object.entries(responses)) {
      yield `${route} ${status}`;
      yield* ofBody(`${route} ${status}`, response, false);
    }
  }

  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) => [
      ...ofOperation(`${method.toUpperCase()} ${path}`, operation),
    ]),
  );
}
