/** Changes the elements of `waiting.html`. It looks each one up again, because a translator can replace it by a copy. */
const written = new Map<string, string>();

export function element(id: string): HTMLElement {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`The waiting page has no element #${id}`);
  return found;
}

/** Sets texts by id. A changed text replaces its translation, and an unchanged one keeps it. */
export function setTexts(texts: Readonly<Record<string, string>>): void {
  for (const [id, text] of Object.entries(texts)) {
    if (written.get(id) !== text) element(id).textContent = text;
    written.set(id, text);
  }
}

export function setVisible(visible: Readonly<Record<string, boolean>>): void {
  for (const [id, isVisible] of Object.entries(visible)) element(id).hidden = !isVisible;
}
