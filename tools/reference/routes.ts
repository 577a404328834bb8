import { code, plain, table } from './markdown.ts';
import { collect, stringsOf } from './sources.ts';

/** Who may use a route, by its `AccessPurpose`. The page explains these words. */
const callers: Record<string, string> = {
  health: 'anyone',
  read: 'readers',
  metrics: 'readers',
  user: 'users',
  change: 'admins',
};

/** Several libraries add routes, and only a running node has all of them in one table. */
export function routeTable() {
  const routes = collect(/purpose: '/, (node) => {
    const { method, path, purpose, summary } = stringsOf(node);
    return method && path && purpose ? { method, path, purpose, summary } : null;
  });
  const rows = routes
    .sort((a, b) => `${a.path} ${a.method}`.localeCompare(`${b.path} ${b.method}`, 'en'))
    .map(({ method, path, purpose, summary }) => {
      if (summary === undefined) throw new Error(`The route ${method} ${path} has no summary.`);
      const caller = callers[purpose];
      if (caller === undefined)
        throw new Error(`The route ${method} ${path} has the unknown purpose ${purpose}.`);
      const meaning = plain(summary).replaceAll(/\{.*\}/g, code);
      return [code(`${method} ${path}`), caller, meaning];
    });
  return table(['Route', 'Who', 'Meaning'], rows);
}
