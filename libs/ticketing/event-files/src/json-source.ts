/** Looks at the structure of JSON text, because `JSON.parse` has no limits and reports no positions. */
import { MAX_DEPTH, MAX_PLAN_VALUES } from './limits.ts';
import type { Path, Source } from './problems.ts';

/** An object or array, at its opening bracket. */
interface Container {
  readonly offset: number;
  readonly line: number;
  /** The objects and arrays in it. They are found on demand. */
  children?: ReadonlyMap<PropertyKey, Container>;
}

/** Returns the limit that the text exceeds, or null. Parsed JSON can need 20 times the memory of its text. */
export function exceededLimit(json: string): string | null {
  let depth = 0;
  let values = 0;
  for (let at = 0; at < json.length; at++) {
    const character = json[at];
    if (character === '"') at = endOfString(json, at);
    else if (character === '}' || character === ']') depth--;
    else if (character === ',' || character === '{' || character === '[') {
      if (character !== ',' && ++depth > MAX_DEPTH) return `is nested deeper than the limit of ${MAX_DEPTH} levels`;
      if (++values > MAX_PLAN_VALUES) return `has more values than the limit of ${MAX_PLAN_VALUES}`;
    }
  }
  return null;
}

/** Finds the line of the object or array that contains a value of valid JSON. */
export function jsonSource(json: string, file: string): Source {
  const whole: Container = { offset: -1, line: 1 };
  const lineOf = (path: Path): number => {
    let container = whole;
    for (const key of [0, ...path]) {
      container.children ??= childrenOf(json, container);
      container = container.children.get(key) ?? container;
    }
    return container.line;
  };
  return { file, lineOf };
}

function childrenOf(json: string, parent: Container): Map<PropertyKey, Container> {
  const children = new Map<PropertyKey, Container>();
  const isObject = json[parent.offset] === '{';
  let { line } = parent;
  let index = 0;
  let name = '';
  for (let at = parent.offset + 1, depth = 0; at < json.length && depth >= 0; at++) {
    const character = json[at];
    if (character === '\n') line++;
    else if (character === '"') {
      const end = endOfString(json, at);
      if (depth === 0) name = json.slice(at + 1, end);
      at = end;
    } else if (character === '{' || character === '[') {
      if (depth++ === 0) children.set(isObject ? name : index, { offset: at, line });
    } else if (character === '}' || character === ']') depth--;
    else if (character === ',' && depth === 0) index++;
  }
  return children;
}

function endOfString(json: string, start: number): number {
  let at = start + 1;
  while (at < json.length && json[at] !== '"') at += json[at] === '\\' ? 2 : 1;
  return at;
}
