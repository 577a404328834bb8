import { pairsOf, run } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { shown } from '../view/byte-text.ts';
import { button, element, problemOf } from '../view/dom.ts';
import { count, duration } from '../view/format.ts';
import { pagedTable, tableRow } from '../view/paged-table.ts';
import { quoted } from '../view/value-text.ts';
import type { OpenKey } from './open-key.ts';
import { afterIds, pageSize } from './value-types.ts';

type Info = ReadonlyMap<string, CommandReply>;
type PendingEntry = readonly [id: string, consumer: string, idleMs: number, deliveries: number];

/** The consumer groups of a stream. Each opens its consumers and pending entries. */
export async function groupsView(open: OpenKey): Promise<HTMLElement> {
  const { database, key, may } = open;
  const details = element('div');
  const showGroup = async (name: string): Promise<void> => {
    // A late answer for another group ends up in an element that has left the page.
    const place = element('div');
    details.replaceChildren(place);
    place.append(...(await groupDetails(open, name).catch((error) => [problemOf(error)])));
  };
  const groups = await infoTable(
    ['Group', 'Consumers', 'Pending', 'Lag', 'Last delivered'],
    await run(database, 'XINFO', 'GROUPS', key),
    (name, info) =>
      tableRow(
        may('xpending')
          ? button(shown(name) || quoted(name), () => void showGroup(name))
          : shown(name),
        ...['consumers', 'pending', 'lag'].map((field) => figure(info.get(field))),
        String(info.get('last-delivered-id')),
      ),
  );
  return element(
    'div',
    { class: 'groups' },
    heading('Consumer groups'),
    groups,
    details,
    heading('Entries'),
  );
}

async function groupDetails({ database, key, may }: OpenKey, group: string): Promise<Node[]> {
  const pending = await pagedTable(['ID', 'Consumer', 'Idle', 'Deliveries'], '-', async (from) => {
    const reply = await run(database, 'XPENDING', key, group, from, '+', String(pageSize));
    const entries = reply as readonly PendingEntry[];
    const rows = entries.map(([id, consumer, idleMs, deliveries]) =>
      tableRow(id, shown(consumer), duration(idleMs), count(deliveries)),
    );
    return { rows, next: afterIds(entries) };
  });
  const parts = [heading(`Pending entries of ${quoted(group)}`), orNone(pending)];
  if (!may('xinfo|consumers')) return parts;
  const consumers = await infoTable(
    ['Consumer', 'Pending', 'Idle'],
    await run(database, 'XINFO', 'CONSUMERS', key, group),
    (name, info) =>
      tableRow(shown(name), figure(info.get('pending')), duration(Number(info.get('idle')))),
  );
  return [heading(`Consumers of ${quoted(group)}`), consumers, ...parts];
}

/** XINFO has no pages, but a group can have thousands of forgotten consumers. */
function infoTable(
  titles: readonly string[],
  reply: CommandReply,
  rowOf: (name: string, info: Info) => HTMLElement,
): Promise<HTMLElement> {
  const all = reply as readonly (readonly CommandReply[])[];
  return pagedTable(titles, '0', async (from) => {
    const end = Number(from) + pageSize;
    const infos = all.slice(Number(from), end).map((fields) => new Map(pairsOf(fields)));
    const rows = infos.map((info) => rowOf(String(info.get('name')), info));
    return { rows, next: end < all.length ? String(end) : null };
  }).then(orNone);
}

const orNone = (table: HTMLElement): HTMLElement =>
  table.querySelector('td') === null ? element('p', { class: 'empty' }, 'There are none.') : table;

const heading = (text: string): HTMLElement => element('h3', {}, text);

/** A stream cannot tell the lag after an unread entry was deleted. */
const figure = (value: CommandReply = null): string =>
  value === null ? 'unknown' : count(Number(value));
