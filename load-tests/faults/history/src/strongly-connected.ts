/** Returns the strongly connected components with at least two nodes. Gabow's algorithm, without recursion. */

export type Edge<Node> = readonly [from: Node, to: Node];

export function stronglyConnectedComponents<Node>(all: readonly Edge<Node>[]): readonly (readonly Node[])[] {
  const edges = Map.groupBy(all, ([from]) => from);
  const components: Node[][] = [];
  /** The visited nodes without a component, and the positions among them at which a component may begin. */
  const open: Node[] = [];
  const starts: number[] = [];
  /** In `open`. Infinity once the node has its component. */
  const positions = new Map<Node, number>();
  const path = [{ position: -1, remaining: edges.keys() as Iterator<Node> }];
  for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
    const next = visit.remaining.next();
    if (next.done === true) {
      path.pop();
      if (starts.at(-1) !== visit.position) continue;
      starts.pop();
      const component = open.splice(visit.position);
      for (const member of component) positions.set(member, Infinity);
      if (component.length > 1) components.push(component);
    } else if (positions.has(next.value)) {
      while ((starts.at(-1) ?? -1) > (positions.get(next.value) ?? Infinity)) starts.pop();
    } else {
      const position = open.push(next.value) - 1;
      positions.set(next.value, position);
      starts.push(position);
      path.push({ position, remaining: (edges.get(next.value) ?? []).values().map(([, to]) => to) });
    }
  }
  return components;
}
