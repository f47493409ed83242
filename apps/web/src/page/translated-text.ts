/**
 * Keeps changing text correct while a browser translates the page.
 *
 * A translator replaces text nodes with nodes of its own. Preact goes on changing the original nodes, which are no longer
 * on the page, so a button would keep showing an old price. Whenever the content of an element with text has changed,
 * this module therefore removes the translation from that element, and gives it new text nodes. The translator then
 * translates those. Elements that have not changed keep their translation.
 */
import { Signal } from '@preact/signals';
import { type ComponentChildren, options } from 'preact';

/** A node of Preact's tree. Preact keeps these short names stable for its add-ons, such as the signals. */
interface Rendered {
  /** A tag, a component, or null for text. */
  type: unknown;
  /** For text, the text itself. */
  readonly props: unknown;
  /** The parent. */
  readonly __: Rendered | null;
  /** The children. */
  readonly __k: readonly (Rendered | null)[] | null;
  /** The node on the page. For a component, its first node. */
  __e: ChildNode | null;
}

/** The children of an element: text as strings, and other elements as themselves. */
type Content = readonly (string | ChildNode | null)[];

const contents = new WeakMap<Node, Content>();
/** The elements whose children Preact has just rendered. */
const rendered = new Map<Node, Rendered>();
let isScheduled = false;

/** Call this once, before the first render. */
export function followTranslators(): void {
  const previous = { ...options };
  options.vnode = (vnode) => {
    // A signal as a child would write into its text node without a render.
    if (vnode.type === Reflect.get(Signal.prototype, 'type')) Object.assign(vnode, { type: SignalText });
    previous.vnode?.(vnode);
    // This precedes the first change of a render, so observers of the page see only the final result.
    schedule();
  };
  options.diffed = (vnode) => {
    previous.diffed?.(vnode);
    const element = closestElement(vnode as unknown as Rendered);
    if (element?.__e) rendered.set(element.__e, element);
    schedule();
  };
  tolerateWrappedNodes();
}

function schedule(): void {
  if (!isScheduled) queueMicrotask(restoreChangedElements);
  isScheduled = true;
}

function SignalText({ data }: { readonly data: Signal<ComponentChildren> }): ComponentChildren {
  return data.value;
}

function closestElement(node: Rendered | null): Rendered | null {
  return !node || typeof node.type === 'string' ? node : closestElement(node.__);
}

/** Returns the texts and elements directly inside a node, also those that its components have rendered. */
function childrenOf(node: Rendered): readonly Rendered[] {
  return (node.__k ?? []).flatMap((child) =>
    typeof child?.type === 'function' ? childrenOf(child) : child?.__e ? child : [],
  );
}

function restoreChangedElements(): void {
  const elements = [...rendered];
  rendered.clear();
  isScheduled = false;
  for (const [dom, element] of elements) {
    const after: Content = childrenOf(element).map(({ type, props, __e }) => (type ? __e : String(props)));
    const before = contents.get(dom) ?? after;
    contents.set(dom, after);
    const isSame = before.length === after.length && before.every((part, index) => part === after[index]);
    if (!isSame && [...before, ...after].some((part) => typeof part === 'string')) restore(element);
  }
}

/** Gives an element the children that Preact has rendered. Those that are in their place stay, and keep the focus. */
function restore(element: Rendered | null): void {
  const dom = element?.__e;
  if (!dom) return;
  const nodes = new Set(childrenOf(element).flatMap((child) => (child.type ? (child.__e ?? []) : renewText(child))));
  // A foreign element without text is no translation. It may be the button of a password manager.
  for (const node of Array.from(dom.childNodes)) if (!nodes.has(node) && node.textContent !== '') node.remove();
  let next = dom.firstChild;
  for (const node of nodes) {
    while (next !== null && !nodes.has(next)) next = next.nextSibling;
    if (node === next) next = node.nextSibling;
    else dom.insertBefore(node, next);
  }
  // Some translators replace a whole sentence, with copies of the elements in it.
  if (!dom.isConnected) restore(closestElement(element.__));
}

/** The old node is not used again, because a translation of its old text may still be in flight. */
function renewText(text: Rendered): Text {
  const old = text.__e;
  const renewed = new Text(String(text.props));
  old?.remove();
  for (let node: Rendered | null = text; node?.__e === old; node = node.__) node.__e = renewed;
  return renewed;
}

/**
 * Inserting before a node that a translator has moved into a wrapper would throw, and end the render. The new node is
 * appended instead, and `restore` puts it in its place.
 */
function tolerateWrappedNodes(): void {
  for (const name of ['insertBefore', 'moveBefore'].filter((method) => method in Element.prototype)) {
    const insert = Reflect.get(Element.prototype, name) as Node['insertBefore'];
    Reflect.set(Element.prototype, name, function (this: Element, node: Node, before: Node | null): Node {
      return insert.call(this, node, before?.parentNode === this ? before : null);
    });
  }
}
