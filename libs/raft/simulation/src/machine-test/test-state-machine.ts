import { setTimeout as sleep } from 'node:timers/promises';
import { isUint8Array } from 'node:util/types';
import { messageOf } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry } from '@kiwi/raft-core';
import { recordHistory } from './history.ts';
import type { Call } from './history.ts';
import { DivergenceError } from './machine-test-options.ts';
import type { MachineTestOptions, MachineTestReport } from './machine-test-options.ts';
import { TestedMember } from './tested-member.ts';
import type { TakenSnapshot, TestedStateMachine } from './tested-member.ts';

/**
 * Tests a state machine of `RaftNode` with the batches, restarts and snapshots of simulated
 * clusters under faults. All members must have the same results and states.
 *
 * @throws DivergenceError with the first command at which they differ
 */
export async function testStateMachine<M extends TestedStateMachine>(
  options: MachineTestOptions<M>,
): Promise<MachineTestReport> {
  const { seed = 1, runs = 10, commands = 100 } = options;
  for (const name of ['stateMachine', 'command'] as const) {
    if (typeof options[name] !== 'function') throw new TypeError(`${name} must be a function`);
  }
  if (![runs, commands].every((count) => Number.isSafeInteger(count) && count > 0)) {
    throw new RangeError('runs and commands must be whole numbers above 0');
  }
  const report = { runs, commands: 0, restarts: 0, restores: 0 };
  for (let run = 0; run < runs; run++) await new Run(options, seed + run, commands, report).play();
  return report;
}

/** One seed. The first member that gets to a command determines what the others must have. */
class Run<M extends TestedStateMachine> {
  readonly #options: MachineTestOptions<M>;
  readonly #seed: number;
  readonly #report: MachineTestReport;
  readonly #random: SeededRandom;
  readonly #entries: readonly Entry[];
  readonly #calls: readonly Call[];
  readonly #members = new Map<string, TestedMember<M>>();
  /** These three are indexed by the number of commands. */
  readonly #results: string[] = [];
  readonly #digests: string[] = [];
  readonly #snapshots: (TakenSnapshot | null)[] = [];

  constructor(
    options: MachineTestOptions<M>,
    seed: number,
    commands: number,
    report: MachineTestReport,
  ) {
    this.#options = options;
    this.#seed = seed;
    this.#report = report;
    this.#random = new SeededRandom(seed);
    const { entries, calls } = recordHistory(this.#random, commands);
    this.#calls = calls;
    this.#entries = entries.map((entry, i) => {
      const data = options.command(this.#random, i + 1);
      if (!isUint8Array(data)) throw new TypeError('command must return a Uint8Array');
      return { ...entry, data: Buffer.from(data) };
    });
  }

  async play(): Promise<void> {
    try {
      // Single commands come first, because they show exactly where two states part.
      for (const name of ['first', 'second']) {
        const member = await this.#start(name);
        while (member.count < this.#entries.length) await this.#apply(member, member.count + 1);
        // A state machine that reads the clock then sees another time.
        await sleep(2);
      }
      for (const call of this.#calls) await this.#repeat(call);
      this.#report.commands += this.#entries.length;
    } finally {
      for (const member of this.#members.values()) await this.#close(member);
    }
  }

  async #repeat({ node: { id }, type, count }: Call): Promise<void> {
    if (id === null) return;
    const member = this.#members.get(id);
    if (type === 'start' || member === undefined) await this.#start(id);
    else if (type === 'apply') await this.#apply(member, count);
    else if (type === 'restore') await this.#restore(member, count);
    else if (member.count === count) this.#snapshots[count] = await member.snapshot();
  }

  async #start(name: string): Promise<TestedMember<M>> {
    const before = this.#members.get(name);
    if (before !== undefined) {
      this.#report.restarts++;
      await this.#close(before);
    }
    const member = new TestedMember<M>(
      name,
      await this.#options.stateMachine(`${this.#seed}-${name}`),
    );
    this.#members.set(name, member);
    const applied = (await member.machine.readAppliedIndex?.()) ?? 0;
    if (before === undefined && applied !== 0) {
      throw new RangeError(`a new state machine must have the applied index 0, not ${applied}`);
    }
    member.count = this.#entries.findLastIndex(({ index }) => index <= applied) + 1;
    // `restore` need not store an index, because a node repeats it at its next start.
    member.isJustRestored = before?.isJustRestored ?? false;
    if (!member.isJustRestored) await this.#compareState(member, 'at its start');
    return member;
  }

  async #close(member: TestedMember<M>): Promise<void> {
    this.#members.delete(member.name);
    await member.finishSnapshot();
    await this.#options.close?.(member.machine);
  }

  async #apply(member: TestedMember<M>, count: number): Promise<void> {
    while (member.count < count) {
      const first = member.count + 1;
      const applying = member.apply(this.#entries.slice(member.count, count));
      const results = await this.#blame(applying, first, `apply of ${member.name}`);
      const when =
        results.length > 1 ? `in one call with commands ${first} to ${member.count}` : 'after it';
      for (const [i, result] of results.entries()) {
        const expected = (this.#results[first + i] ??= result);
        if (result === expected) continue;
        throw this.#error(
          first + i,
          `member ${member.name} returns ${result} ${when}, and another ${expected}`,
        );
      }
      await this.#compareState(member, when);
    }
  }

  async #restore(member: TestedMember<M>, count: number): Promise<void> {
    // A state on disk may be newer than the snapshot.
    if (member.count > count) return;
    const newest = this.#snapshots.findLastIndex((one, at) => one != null && at <= count);
    const snapshot = this.#snapshots[newest];
    if (snapshot != null) {
      this.#report.restores++;
      await this.#blame(
        member.restore(snapshot, newest, this.#random),
        newest,
        `restore of ${member.name}`,
      );
      await this.#compareState(member, 'from a snapshot that was taken there');
    }
    await this.#apply(member, count);
  }

  async #compareState(member: TestedMember<M>, when: string): Promise<void> {
    const digest = await member.digest();
    if (digest === null) return;
    const expected = (this.#digests[member.count] ??= digest);
    if (digest === expected) return;
    throw this.#error(
      member.count,
      `member ${member.name} has the state ${digest} ${when}, and another ${expected}`,
    );
  }

  #blame<T>(call: Promise<T>, number: number, what: string): Promise<T> {
    return call.catch((cause: unknown) => {
      throw this.#error(number, `${what} failed: ${messageOf(cause)}`, { cause });
    });
  }

  #error(commandNumber: number, text: string, options?: { cause: unknown }): DivergenceError {
    const { describe = describeBytes } = this.#options;
    const seed = this.#seed;
    const command = this.#entries[commandNumber - 1]?.data ?? null;
    const place =
      command === null
        ? 'before the first command'
        : `command ${commandNumber} (${describe(command)})`;
    return new DivergenceError(
      `seed ${seed}, ${place}: ${text}`,
      { seed, commandNumber, command },
      options,
    );
  }
}

function describeBytes(command: Uint8Array): string {
  const head = Buffer.from(command.subarray(0, 200));
  const text = head.toString();
  return /[\p{Cc}\uFFFD]/u.test(text) ? `0x${head.toString('hex')}` : text;
}
