import { isAcknowledged, replyOf } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { ClientGroup } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { drawDocument, kinds, retagging, storing, tags } from './documents.ts';
import type { Content, Document } from './documents.ts';
import { Folder } from './folder.ts';

const foldersPerWriter = 5;
/** A deadline and a timestamp are both rounded to milliseconds. */
const roundingMs = 2;

interface Change {
  readonly commands: readonly Command[];
  readonly content: Content;
  /** What is left after a time, and a read whose reply is 0 from then on. */
  readonly expiry?: { readonly ttlMs: number; readonly content: Content; readonly look: Command };
}

/** What all writers share. */
export interface Shelf {
  readonly prefix: string;
  readonly folders: Folder[];
  versions: number;
}

/** One client, which changes folders of its own, one at a time. */
export class Writer {
  readonly #stage: Stage;
  readonly #group: ClientGroup;
  readonly #shelf: Shelf;
  readonly #own = new Set<Folder>();
  /** The content of these depends on the time, so their next change replaces all of it. */
  readonly #expiring = new Set<Folder>();

  constructor(stage: Stage, group: ClientGroup, shelf: Shelf) {
    this.#stage = stage;
    this.#group = group;
    this.#shelf = shelf;
  }

  async takeTurn(client: SimulatedClient): Promise<void> {
    const { random, plan } = this.#stage;
    const folder = this.#own.size < foldersPerWriter ? this.#add() : random.pick([...this.#own]);
    const { commands, content, expiry } = this.#drawChange(folder);
    const [only] = commands as [Command];
    const call = await (commands.length === 1 ? client.send(only) : client.transaction(commands));
    if (call.outcome.kind === 'refused') return;
    folder.written(content, call);
    // A write with an unknown outcome may take effect at any time, so it stays the last.
    if (!isAcknowledged(call)) this.#own.delete(folder);
    if (expiry === undefined) return void this.#expiring.delete(folder);
    this.#expiring.add(folder);
    const lifeMs = plan.hasWrongClocks ? 0 : expiry.ttlMs - roundingMs;
    folder.mayBecome(expiry.content, call.sentMs + lifeMs);
    if (!isAcknowledged(call) || random.chance(0.3)) return;
    await this.#group.sleep(expiry.ttlMs * random.pick([0.5, 1, 1]));
    const look = await client.send(expiry.look);
    if (look.outcome.kind !== 'reply') return;
    folder.seen(replyOf(look) === 0 ? folder.states.slice(-1) : folder.states.slice(-2, -1), look);
  }

  #add(): Folder {
    const { prefix, folders } = this.#shelf;
    const folder = new Folder(['a', 'b', 'c'].map((end) => `${prefix}{${folders.length}}${end}`));
    folders.push(folder);
    this.#own.add(folder);
    return folder;
  }

  #drawChange(folder: Folder): Change {
    const { random } = this.#stage;
    const entries = this.#expiring.has(folder) ? [] : [...folder.content];
    if (entries.length === 0 || random.chance(0.3)) return this.#replace(folder);
    const [key, document] = random.pick(entries);
    const content = new Map(entries);
    content.delete(key);
    const action = random.pick(['retag', 'retag', 'retag', 'delete', 'overwrite', 'rename']);
    if (action === 'delete') return { commands: [['DEL', key]], content };
    if (action === 'overwrite') return { commands: [['SET', key, 'no document']], content };
    if (action === 'rename') {
      const other = random.pick(folder.keys.filter((one) => one !== key));
      return { commands: [['RENAME', key, other]], content: content.set(other, document) };
    }
    const changed = { ...document, version: ++this.#shelf.versions, tag: random.pick(tags) };
    return { commands: [retagging(key, changed)], content: content.set(key, changed) };
  }

  #replace({ keys }: Folder): Change {
    const { random } = this.#stage;
    const draw = () => drawDocument(random, random.pick(kinds), ++this.#shelf.versions);
    const content = new Map(keys.map((key) => [key, draw()]));
    const commands = [...content].flatMap(([key, document]) => storing(key, document));
    if (random.chance(0.6)) return { commands, content };
    const key = random.pick(keys);
    const ttlMs = random.pick([2, 20, 300]);
    const document = content.get(key) as Document;
    const left = new Map(content);
    const isField = document.kind === 'HASH' && random.chance(0.5);
    if (isField) left.set(key, { ...document, tag: null });
    else left.delete(key);
    const life = [key, String(ttlMs)];
    commands.push(isField ? ['HPEXPIRE', ...life, 'FIELDS', '1', 'tag'] : ['PEXPIRE', ...life]);
    const look = isField ? ['HEXISTS', key, 'tag'] : ['EXISTS', key];
    return { commands, content, expiry: { ttlMs, content: left, look } };
  }
}
