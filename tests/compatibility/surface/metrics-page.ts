/** Generates docs/reference/metrics.md from what the processes of a running shop serve. */
import { page, table } from './reference.ts';

/** Collects the descriptions of metrics from several scrapes, because a broker omits a metric without samples. */
export class MetricDescriptions {
  readonly #bySource = new Map<string, Map<string, readonly [type: string, help: string]>>();

  add(source: string, text: string): void {
    const metrics = this.#bySource.getOrInsertComputed(source, () => new Map());
    for (const [, name = '', help = '', type = ''] of text.matchAll(/^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)/gm)) {
      if (source === 'broker' || !/^(nodejs|process)_/.test(name)) metrics.set(name, [type, help]);
    }
  }

  toPage(): string {
    const sections = [...this.#bySource.keys()].sort().flatMap((source) => {
      const rows = [...(this.#bySource.get(source) ?? [])].map(([name, columns]) => [`\`${name}\``, ...columns]);
      rows.sort(([a = ''], [b = '']) => (a < b ? -1 : 1));
      return [`## ${source}`, ...table(['metric', 'type', 'meaning'], rows)];
    });
    const introduction =
      "Each process serves these at `/metrics`, in Prometheus's format. The services add the label `service`, and the usual\n`nodejs_*` and `process_*` metrics. [Monitoring](../deployment.md#monitoring) has dashboards and alerts for them.\nThe service `backup` of Compose has only `seatlog_backup_timestamp_seconds`, the time of the latest daily backup.";
    return page('Metrics', [introduction, ...sections]);
  }
}
