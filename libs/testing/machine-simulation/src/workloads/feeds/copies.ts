import { replyOf } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { idIn, mayBeTrimmed, rankOf, recordsOf, replay, trimmedAt } from './records.ts';
import { prefix, twins } from './twin-feeds.ts';
import type { FeedHistory, Twin } from './twin-feeds.ts';

type Values = Map<string, string | undefined>;

interface Copy {
  readonly feed: Twin;
  readonly position: string;
  readonly values: Values;
}

/** Copies the keys in the way that docs/using/feeds.md describes, while they change. */
export class Copies {
  readonly #stage: Stage;
  readonly #copies: Copy[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** It gives up at the first fault. */
  async take(client: SimulatedClient): Promise<void> {
    const feed = this.#stage.random.pick(twins);
    const present = async () => idIn(await client.send(['FEED', 'INFO', feed]), 'position');
    let position = await present();
    const values = position === null ? null : await scan(client);
    const end = values === null ? null : await present();
    if (position === null || values === null || end === null) return;
    while (rankOf(position) < rankOf(end)) {
      const command = ['XREAD', 'COUNT', '5', 'STREAMS', `__feed__:${feed}`, position];
      const call = await client.send(command, mayBeTrimmed);
      if (call.outcome.kind !== 'reply' || trimmedAt(call) !== null) return;
      const records = recordsOf(call);
      for (const { op, key, value } of records) values.set(key, op === 'set' ? value : undefined);
      position = records.at(-1)?.id ?? end;
    }
    this.#copies.push({ feed, position, values });
  }

  check(history: FeedHistory): void {
    for (const { feed, position, values } of this.#copies) {
      const data = replay(history[feed].filter(({ id }) => rankOf(id) <= rankOf(position)));
      for (const key of new Set([...data.keys(), ...values.keys()])) {
        const { value, deadline } = data.get(key) ?? {};
        const copied = values.get(key);
        // A read hides an overdue key before the log deletes it.
        const isOverdue = deadline !== undefined && rankOf(deadline) <= rankOf(position);
        if (copied === value || (copied === undefined && isOverdue)) continue;
        throw new Violation('feeds', `at ${position}, ${key} is ${value}, and ${copied} in a copy`);
      }
      this.#stage.reached('a copy from a feed equals the data');
    }
  }
}

async function scan(client: SimulatedClient): Promise<Values | null> {
  const values: Values = new Map();
  let cursor = '0';
  do {
    const page = replyOf(
      await client.send(['SCAN', cursor, 'MATCH', `${prefix}*`, 'COUNT', '500']),
    );
    if (page === undefined) return null;
    const [next, keys] = page as [string, string[]];
    for (const key of keys) {
      const value = replyOf(await client.send(['GET', key]));
      if (value === undefined) return null;
      if (typeof value === 'string') values.set(key, value);
    }
    cursor = next;
  } while (cursor !== '0');
  return values;
}
