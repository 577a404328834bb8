/**
 * A node checks a command against the users that it knows, and may lack a change that another node
 * has acknowledged. So each command carries a stamp: its user, and the version of the revocations
 * that its node knew. If that user has lost anything since, the command is refused where it would
 * run, which is in `apply` or at its read index. The commands of other users pass.
 *
 * With shards, shard 0 records the revocations, and the other logs get copies.
 */
import { losesLogin, losesRights } from '@kiwi/access-control';
import type { User } from '@kiwi/access-control';
import { NameMap } from '@kiwi/datatypes';
import { hook } from '@kiwi/kernel';
import { noStamp } from '../entry/prefix-frames.ts';

/** The reply to a command that is refused for its stamp. */
export const accessRevoked =
  'NOPERM The access of this user was reduced while the command was in flight; it was not executed';

/**
 * @param isProvisional whether no quorum has confirmed the login yet. Only then does the loss of a
 *   password count, because an established connection outlasts that, as in Redis.
 */
export function stampOf(name: string, version: number, isProvisional: boolean): string {
  const stamp = `${version} ${Number(isProvisional)} ${name}`;
  return stamp === lastStamp ? lastStamp : (lastStamp = stamp);
}

/** Each command compares stamps, and V8 compares the characters unless both are the same string. */
let lastStamp = noStamp;

/** The versions at which a user last lost a right, a way to log in, and its existence, or 0. */
export interface Revocation {
  readonly name: string;
  readonly rights: number;
  readonly login: number;
  readonly deletion: number;
}

export interface StoredRevocations {
  readonly version: number;
  /** Revocations up to this version are forgotten, so every older stamp is refused. */
  readonly floor: number;
  /** The oldest comes first. */
  readonly users: readonly Revocation[];
}

/** The list keeps the last few thousand users, because each change copies it to every shard. */
export const revocationBytesMax = 256 * 1024;
const bytesOf = ({ name }: Revocation): number => name.length + 64;
const verdictsMax = 1_024;

export class Revocations {
  /** It is 0 until the first one. */
  version = 0;
  /**
   * Whether all members have the same list, as they do from the ninth revision on. Until then, each
   * process counts by itself, and checks only the reads of its own clients.
   */
  isReplicated = false;
  /** Called inside `apply` when the version has changed. */
  readonly onChanged = hook();
  #floor = 0;
  #bytes = 0;
  #users = new NameMap<Revocation>();
  readonly #verdicts = new NameMap<boolean>();
  #lastPassed = noStamp;

  /** The version that means the same in every process. */
  get sharedVersion(): number {
    return this.isReplicated ? this.version : 0;
  }

  /** Whether the user of a stamp has lost something that it had then. */
  refuses(stamp: string): boolean {
    if (this.version === 0 || stamp === this.#lastPassed || stamp === noStamp) return false;
    const isRefused = this.#verdicts.get(stamp) ?? this.#judge(stamp);
    if (!isRefused) this.#lastPassed = stamp;
    return isRefused;
  }

  /** Whether the user of a stamp was deleted since, even if another one has its name by now. */
  hasDeleted(stamp: string): boolean {
    const { name, version } = readStamp(stamp);
    return (this.#users.get(name)?.deletion ?? 0) > version;
  }

  /**
   * Records what a change takes from a user.
   * @param nowMs the clock of the log. It keeps versions rising if a recovery loses the last ones.
   */
  record(before: User, after: User | undefined, nowMs: number): void {
    const hasLostRights = after === undefined || losesRights(before, after);
    const hasLostLogin = after !== undefined && losesLogin(before, after);
    if (!hasLostRights && !hasLostLogin) return;
    const { name } = before;
    const version = Math.max(this.version + 1, this.isReplicated ? Math.floor(nowMs) : 0);
    const last = this.#users.get(name);
    if (last !== undefined) this.#remove(last);
    this.#add({
      name,
      rights: hasLostRights ? version : (last?.rights ?? 0),
      login: hasLostLogin ? version : (last?.login ?? 0),
      deletion: after === undefined ? version : (last?.deletion ?? 0),
    });
    for (const oldest of this.#users.values()) {
      if (this.#bytes <= revocationBytesMax) break;
      this.#floor = Math.max(oldest.rights, oldest.login);
      this.#remove(oldest);
    }
    this.#changedTo(version);
  }

  stored(): StoredRevocations | null {
    if (this.sharedVersion === 0) return null;
    return { version: this.version, floor: this.#floor, users: [...this.#users.values()] };
  }

  replaceWith(stored: StoredRevocations | null, isReplicated = true): void {
    this.isReplicated = isReplicated;
    this.#floor = stored?.floor ?? 0;
    this.#users = new NameMap();
    this.#bytes = 0;
    for (const revocation of stored?.users ?? []) this.#add(revocation);
    this.#changedTo(stored?.version ?? 0);
  }

  #judge(stamp: string): boolean {
    const { name, version, isProvisional } = readStamp(stamp);
    const { rights = 0, login = 0 } = this.#users.get(name) ?? {};
    const isRefused = version < Math.max(this.#floor, rights, isProvisional ? login : 0);
    if (this.#verdicts.size >= verdictsMax) this.#verdicts.clear();
    this.#verdicts.set(stamp, isRefused);
    return isRefused;
  }

  #add(revocation: Revocation): void {
    this.#users.set(revocation.name, revocation);
    this.#bytes += bytesOf(revocation);
  }

  #remove(revocation: Revocation): void {
    this.#users.delete(revocation.name);
    this.#bytes -= bytesOf(revocation);
  }

  #changedTo(version: number): void {
    this.version = version;
    this.#verdicts.clear();
    this.#lastPassed = noStamp;
    this.onChanged.emit();
  }
}

/** No name of a user contains a blank. */
function readStamp(stamp: string) {
  const [version, provisional, name = ''] = stamp.split(' ');
  return { name, version: Number(version), isProvisional: provisional === '1' };
}
