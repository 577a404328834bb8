import { streamIdMin } from '@kiwi/datatypes';
import { ElementLine } from './element-line.ts';
import { GroupLines } from './group-lines.ts';
import { inOrderOfArrival } from './line.ts';
import type { Line, LineHost, LinePlace } from './line.ts';
import { ReaderLine } from './reader-line.ts';
import type { Waiter } from './waiters.ts';

/** The waiters of one key, sorted into lines by what they want. */
export class KeyWaiters implements LinePlace {
  readonly host: LineHost;
  readonly db: number;
  readonly key: string;
  /** In order of arrival. */
  readonly all = new Set<Waiter>();
  /** Those with a reservation, in this key or in another. They are in no line. */
  reserved: Set<Waiter> | null = null;
  groups: GroupLines | null = null;
  #list: ElementLine | null = null;
  #sortedSet: ElementLine | null = null;
  #readers: ReaderLine | null = null;

  constructor(host: LineHost, db: number, key: string) {
    this.host = host;
    this.db = db;
    this.key = key;
  }

  /** @param keyAt the position of this key among those of the waiter */
  joinLine(waiter: Waiter, keyAt: number): void {
    const { want } = waiter;
    this.reserved?.delete(waiter);
    if (want.kind === 'consumer') (this.groups ??= new GroupLines(this)).add(waiter, want);
    else if (want.kind === 'entries')
      (this.#readers ??= new ReaderLine(this)).add(waiter, want.after[keyAt] ?? streamIdMin);
    else this.#elementLineOf(waiter).waiters.set(waiter, want.exactCount ?? 1);
  }

  /** The waiter has got a reservation. */
  stepAside(waiter: Waiter): void {
    this.#leaveLine(waiter);
    (this.reserved ??= new Set()).add(waiter);
  }

  delete(waiter: Waiter): void {
    this.all.delete(waiter);
    if (this.reserved?.delete(waiter) !== true) this.#leaveLine(waiter);
  }

  /** Those for which the key has a reply, in order. The caller runs each before it goes on. */
  servable(): Iterable<Waiter> {
    const lines: Line[] = [...(this.groups?.concerned() ?? [])];
    for (const line of [this.#list, this.#sortedSet, this.#readers]) if (line) lines.push(line);
    return lines.length === 0 ? [] : inOrderOfArrival(lines);
  }

  #leaveLine(waiter: Waiter): void {
    const { want } = waiter;
    if (want.kind === 'consumer') {
      this.groups?.delete(waiter, want);
      if (this.groups?.isEmpty === true) this.groups = null;
    } else if (want.kind === 'entries') this.#readers?.waiters.delete(waiter);
    else this.#elementLineOf(waiter).waiters.delete(waiter);
  }

  #elementLineOf({ command }: Waiter): ElementLine {
    return command?.waitsFor?.type === 'zset'
      ? (this.#sortedSet ??= new ElementLine(this, 'zset'))
      : (this.#list ??= new ElementLine(this, 'list'));
  }
}
