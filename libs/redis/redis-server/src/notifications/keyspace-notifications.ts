import type { KeyEventClass, KeyEventListener, Keyspace } from '@kiwi/keyspace';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { ServerSettings } from '../settings.ts';
import { channelLetters } from '../parameters/formats.ts';

/**
 * Keyspace notifications (Redis documentation): messages about changes of keys. Every node applies
 * every write, so each notifies its own subscribers. Only key misses are sent between nodes,
 * because they happen on the node that reads. Notifications cost nothing while they are off.
 */
export class KeyspaceNotifications implements KeyEventListener {
  readonly #keyspace: Keyspace;
  readonly #pubsub: PubSub;
  readonly #settings: Pick<ServerSettings, 'notifyKeyspaceEvents'>;
  #classes = '';

  constructor(
    keyspace: Keyspace,
    pubsub: PubSub,
    settings: Pick<ServerSettings, 'notifyKeyspaceEvents'>,
  ) {
    this.#keyspace = keyspace;
    this.#pubsub = pubsub;
    this.#settings = settings;
    this.refresh();
  }

  /** The settings have changed. */
  refresh(): void {
    this.#classes = this.#settings.notifyKeyspaceEvents;
    const isOn = [...channelLetters].some((letter) => this.#classes.includes(letter));
    this.#keyspace.listenToKeyEvents(isOn ? this : null);
  }

  keyEvent(
    kind: KeyEventClass,
    event: string,
    db: number,
    key: string,
    fields?: readonly string[],
  ): void {
    const classes = this.#classes;
    if (!classes.includes(kind)) return;
    if (classes.includes('K')) this.#tell(kind, `__keyspace@${db}__:${key}`, event);
    if (classes.includes('E')) this.#tell(kind, `__keyevent@${db}__:${event}`, key);
    if (fields !== undefined && /[STIV]/.test(classes)) this.#tellFields(event, db, key, fields);
  }

  #tellFields(event: string, db: number, key: string, fields: readonly string[]): void {
    const classes = this.#classes;
    const tell = (name: string, subject: string, message: string) =>
      this.#tell('h', `__subkey${name}@${db}__:${subject}`, message);
    const list = fields.map(withLength).join();
    if (classes.includes('S')) tell('space', key, `${event}|${list}`);
    if (classes.includes('T')) tell('event', event, `${withLength(key)}|${list}`);
    // A newline ends the key in this channel's name.
    if (classes.includes('I') && !key.includes('\n')) {
      for (const field of fields) tell('spaceitem', `${key}\n${field}`, event);
    }
    if (classes.includes('V')) tell('spaceevent', `${event}|${key}`, list);
  }

  #tell(kind: KeyEventClass, channel: string, message: string): void {
    const published = { isSharded: false, channel, message };
    if (kind === 'm') this.#pubsub.publish(published, null);
    else this.#pubsub.deliverLogged(published, null);
  }
}

function withLength(name: string): string {
  return `${name.length}:${name}`;
}
