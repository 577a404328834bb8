import { unshared } from '@kiwi/datatypes';

/** Where a refused command came from. */
type AccessContext = 'toplevel' | 'multi' | 'lua';

/** A refused login or command. */
export interface AccessDenial {
  readonly reason: 'auth' | 'command' | 'key' | 'channel' | 'database';
  readonly context: AccessContext;
  readonly object: string;
  readonly userName: string;
}

/** Consecutive equal denials, as ACL LOG shows them. */
export interface AccessLogEntry extends AccessDenial {
  readonly id: number;
  readonly createdMs: number;
  count: number;
  updatedMs: number;
  /** The last client, as in CLIENT LIST. */
  client: string;
}

/** Equal denials within this time are combined if they are among the newest entries. */
const groupingMs = 60_000;
const comparedMax = 10;
/** The maximum stored length of names and keys, because clients choose them. */
const textLengthMax = 1024;

/** The latest denials on this node. */
export class AccessLog {
  readonly #wallClock: () => number;
  readonly #lengthMax: () => number;
  /** The newest first. */
  #entries: AccessLogEntry[] = [];
  #nextId = 0;

  /**
   * @param wallClock Unix ms
   * @param lengthMax the current maximum number of entries
   */
  constructor(wallClock: () => number, lengthMax: () => number) {
    this.#wallClock = wallClock;
    this.#lengthMax = lengthMax;
  }

  /** The newest first. */
  newest(count: number): readonly AccessLogEntry[] {
    return this.#entries.slice(0, count);
  }

  add(denial: AccessDenial, client: string): void {
    const nowMs = Math.floor(this.#wallClock());
    const object = unshared(denial.object.slice(0, textLengthMax));
    const userName = unshared(denial.userName.slice(0, textLengthMax));
    const known = this.#entries
      .slice(0, comparedMax)
      .find(
        (entry) =>
          entry.reason === denial.reason &&
          entry.context === denial.context &&
          entry.object === object &&
          entry.userName === userName &&
          nowMs - entry.updatedMs <= groupingMs,
      );
    if (known !== undefined) {
      known.count++;
      known.updatedMs = nowMs;
      known.client = client;
      this.#entries = [known, ...this.#entries.filter((entry) => entry !== known)];
      return;
    }
    const first = { id: this.#nextId++, createdMs: nowMs, updatedMs: nowMs, count: 1, client };
    this.#entries.unshift({ ...denial, object, userName, ...first });
    this.#entries.length = Math.min(this.#entries.length, this.#lengthMax());
  }

  clear(): void {
    this.#entries = [];
  }
}
