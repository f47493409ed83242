export interface Reporter {
  step(title: string): void;
  line(text: string): void;
  /** Reports content from another source, such as a file, a log or a response. */
  quote(source: string, lines: readonly string[]): void;
}

export function textReporter(write: (text: string) => void, elapsedMs: () => number): Reporter {
  let steps = 0;
  const stamp = (): string => `${(elapsedMs() / 1000).toFixed(3).padStart(8)}  `;
  return {
    step(title) {
      steps += 1;
      write(`\n=== ${steps}. ${title}\n`);
    },
    line: (text) => write(`${stamp()}${text}\n`),
    quote(source, lines) {
      write(`${stamp()}--- ${source}\n`);
      for (const line of lines) write(`          ${line}\n`);
    },
  };
}
