/** What the report of a load test and that of the lab consist of. The terminal, Markdown and HTML only lay it out. */

/** The first row has the names of the columns. */
export type Table = readonly (readonly string[])[];

export interface Section {
  readonly title: string;
  /** How to read the table. The terminal leaves it out. */
  readonly guide: string;
  readonly table: Table;
  /** How many columns name a row, if several do. A page joins them, so that a phone has room for the figures. */
  readonly keys?: number;
  /** What follows from the table by arithmetic. */
  readonly notes?: readonly string[];
  /** `figures` and `stages` are drawn in HTML. `text` has a last column of sentences. */
  readonly style?: 'figures' | 'stages' | 'text';
  /** It is about single processes, so a page folds it away. */
  readonly isFolded?: boolean;
}

export interface Report {
  /** `!` is neither a clear pass nor a failure. `→` points to the values of a list that passed, if others did not. */
  readonly mark: '✓' | '→' | '!' | '✗';
  readonly question: string | null;
  /** The first element is the headline. */
  readonly verdict: readonly string[];
  readonly sections: readonly Section[];
  readonly conditions: readonly string[];
  readonly command: string;
  /** The study that repeats the run. */
  readonly file: string | null;
}

export const hasRows = ({ table }: Section): boolean => table.length > 1;
