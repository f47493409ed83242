/** Returns the strongly connected components with at least two nodes. Tarjan's algorithm, without recursion. */

export type Edges<Node> = ReadonlyMap<Node, ReadonlySet<Node>>;

interface Visit<Node> {
  readonly node: Node;
  readonly remaining: Iterator<Node>;
}

export function stronglyConnectedComponents<Node>(edges: Edges<Node>): readonly (readonly Node[])[] {
  const search = new TarjanSearch(edges);
  for (const node of edges.keys()) search.from(node);
  return search.components;
}

class TarjanSearch<Node> {
  readonly components: (readonly Node[])[] = [];
  readonly #edges: Edges<Node>;
  readonly #index = new Map<Node, number>();
  readonly #lowLink = new Map<Node, number>();
  readonly #stack: Node[] = [];
  readonly #onStack = new Set<Node>();

  constructor(edges: Edges<Node>) {
    this.#edges = edges;
  }

  from(root: Node): void {
    if (this.#index.has(root)) return;
    const path = [this.#enter(root)];
    for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
      const next = visit.remaining.next();
      if (next.done === true) {
        path.pop();
        this.#leave(visit.node, path.at(-1)?.node);
      } else if (!this.#index.has(next.value)) path.push(this.#enter(next.value));
      else if (this.#onStack.has(next.value)) this.#lowerLink(visit.node, this.#index.get(next.value) ?? 0);
    }
  }

  #enter(node: Node): Visit<Node> {
    this.#index.set(node, this.#index.size);
    this.#lowLink.set(node, this.#index.size - 1);
    this.#stack.push(node);
    this.#onStack.add(node);
    return { node, remaining: (this.#edges.get(node) ?? new Set<Node>()).values() };
  }

  #leave(node: Node, parent: Node | undefined): void {
    const low = this.#lowLink.get(node) ?? 0;
    if (parent !== undefined) this.#lowerLink(parent, low);
    if (low !== this.#index.get(node)) return;
    const component = this.#stack.splice(this.#stack.lastIndexOf(node));
    for (const member of component) this.#onStack.delete(member);
    if (component.length > 1) this.components.push(component);
  }

  #lowerLink(node: Node, to: number): void {
    this.#lowLink.set(node, Math.min(this.#lowLink.get(node) ?? to, to));
  }
}
