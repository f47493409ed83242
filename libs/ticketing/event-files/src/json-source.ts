import type { Path, Source } from './problems.ts';

/** An object or array: the line of its opening bracket, and the objects and arrays in it. */
interface Container {
  readonly line: number;
  readonly children: Map<PropertyKey, Container>;
  /** The name or index of the member that is being read. */
  key: string | number;
}

/** Finds the line of the object that contains a value of valid JSON, because `JSON.parse` reports no positions. */
export function jsonSource(json: string, file: string): Source {
  let root: Container | undefined;
  const lineOf = (path: Path): number => {
    root ??= indexLines(json);
    return path.reduce((node, key) => node.children.get(key) ?? node, root.children.get(0) ?? root).line;
  };
  return { file, lineOf };
}

function indexLines(json: string): Container {
  const root: Container = { line: 1, children: new Map(), key: 0 };
  const open = [root];
  let line = 1;
  let lastText = '';
  for (const [token] of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:\n]/g)) {
    const parent = open.at(-1) ?? root;
    if (token === '\n') line++;
    else if (token === '{' || token === '[') {
      const child = { line, children: new Map(), key: token === '[' ? 0 : '' };
      parent.children.set(parent.key, child);
      open.push(child);
    } else if (token === '}' || token === ']') open.pop();
    else if (token === ':') parent.key = lastText.slice(1, -1);
    else if (token !== ',') lastText = token;
    else if (typeof parent.key === 'number') parent.key++;
  }
  return root;
}
