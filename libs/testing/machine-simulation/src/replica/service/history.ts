import { ReplicaError } from '@kiwi/replica';
import type { SubmitOptions } from '@kiwi/replica';
import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import type { Call } from '../../clients/call.ts';
import { Violation } from '../../violation.ts';
import { allTexts, lastLine, migrationMark, versionNeededBy } from './journal.ts';
import type { Journal, Line } from './journal.ts';
import type { ReplicaStage } from './setup.ts';

interface Write extends Call {
  outcome: Call['outcome'];
  endedMs: number;
  /** The length of the journal that was confirmed before its first attempt. */
  readonly after: number;
  /** How many of its attempts were not refused. */
  attempts: number;
}

const markOf = (text: string): string => text.replace(/ .*/, '');

/**
 * What the callers of a journal have seen. Each answer names its position, so linearizability needs
 * no search: all answers must fit one list, and none may lie before one that preceded its call.
 */
export class History {
  operations = 0;
  /** The highest position that a write or a linearizable read has returned. */
  confirmed = 0;
  /** The marks that were also their own request ids, and so may be repeated. */
  requestIds: string[] = [];
  readonly #stage: ReplicaStage;
  readonly #texts = [''];
  readonly #writes = new Map<string, Write>();
  readonly #sessions = new Map<Journal, string>();

  constructor(stage: ReplicaStage) {
    this.#stage = stage;
  }

  newMark(version = 1): string {
    return `w${this.#writes.size}@${version}`;
  }

  async submit(
    replica: Journal,
    options: SubmitOptions = {},
    mark = options.requestId ?? this.newMark(),
  ): Promise<void> {
    const write = this.#writes.get(mark) ?? this.#begin(replica, mark, options);
    this.operations++;
    if (write.attempts++ === 0)
      write.outcome = { kind: 'unknown', reason: 'no result', before: 'later writes' };
    const line = await replica.submit(mark, options).catch((error: unknown) => {
      const isRefused = error instanceof ReplicaError && error.code !== 'REPLICA_UNKNOWN_OUTCOME';
      if (isRefused && --write.attempts === 0)
        write.outcome = { kind: 'refused', reason: error.code };
      throw error;
    });
    write.outcome = { kind: 'reply', value: line[0] };
    write.endedMs = this.#stage.scheduler.now;
    if (markOf(line[1]) !== mark) this.#fail('own result', `${mark} got "${line[1]}"`);
    this.#confirm(line, write.after + 1);
  }

  async read(replica: Journal, signal?: AbortSignal): Promise<void> {
    const { confirmed } = this;
    this.operations++;
    this.#confirm(await replica.read(lastLine, { signal }), confirmed);
  }

  see([position, text]: Line, positionMin: number): void {
    if (position < positionMin) {
      this.#fail('linearizability', `a caller got position ${position}, and not ${positionMin}`);
    }
    const known = (this.#texts[position] ??= text);
    if (known !== text) this.#fail('one history', `${position} was "${known}", and is "${text}"`);
  }

  /** A recovered cluster begins with these texts. What they lack must never come back. */
  rollBack(texts: readonly string[], lengthMin: number): void {
    if (texts.length < lengthMin)
      this.#fail('recovery', `it has kept ${texts.length} of ${lengthMin} entries`);
    if (texts.length < this.confirmed) this.#stage.reached('a recovery loses later writes');
    const kept = new Set(texts.map(markOf));
    for (const [mark, write] of this.#writes) {
      if (!kept.has(mark)) write.outcome = { kind: 'refused', reason: 'lost in a disaster' };
    }
    this.requestIds = this.requestIds.filter((mark) => kept.has(mark));
    this.confirmed = texts.length;
    this.#texts.length = texts.length + 1;
  }

  /** Compares a member's whole journal with all calls. None may be under way. */
  async check(replica: Journal): Promise<void> {
    const texts = await replica.read(allTexts);
    let version = 1;
    for (const [i, text] of texts.entries()) {
      this.see([i + 1, text], 0);
      if (markOf(text) === migrationMark) version++;
      if (text.endsWith(` v${version}`) && versionNeededBy(markOf(text)) <= version) continue;
      this.#fail('versions', `"${text}" is at ${i + 1}, where version ${version} is in force`);
    }
    if (version !== replica.version)
      this.#fail('versions', `version ${replica.version} has had ${version - 1} migrations`);
    checkExactlyOnce(
      this.#writes,
      texts.map(markOf).filter((mark) => mark !== migrationMark),
    );
  }

  #begin(replica: Journal, mark: string, { requestId }: SubmitOptions): Write {
    const session = this.#sessions.get(replica) ?? `session-${this.#sessions.size}`;
    this.#sessions.set(replica, session);
    if (requestId !== undefined) this.requestIds.push(requestId);
    const write: Write = {
      // A repetition may run after later commands of the first attempt's session.
      connection: requestId ?? session,
      sequence: this.operations,
      command: [mark],
      sentMs: this.#stage.scheduler.now,
      endedMs: Infinity,
      after: this.confirmed,
      attempts: 0,
      outcome: { kind: 'refused', reason: 'not submitted' },
    };
    this.#writes.set(mark, write);
    return write;
  }

  #confirm(line: Line, positionMin: number): void {
    this.see(line, positionMin);
    this.confirmed = Math.max(this.confirmed, line[0]);
  }

  #fail(promise: string, evidence: string): never {
    throw new Violation(promise, evidence);
  }
}
