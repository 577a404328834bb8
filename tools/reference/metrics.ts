import { metricTable } from '@kiwi/observability';
import { code, plain, table } from './markdown.ts';

export function metricsTable() {
  const rows = metricTable.map(({ name, type, labels, help }) => [
    code(name),
    type,
    labels.map(code).join(', '),
    plain(help),
  ]);
  return table(['Name', 'Type', 'Labels', 'Meaning'], rows);
}
