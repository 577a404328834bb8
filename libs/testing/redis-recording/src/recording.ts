import { deepStrictEqual } from 'node:assert';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { findProgram } from '@kiwi/test-needs';
import { canonicalJson } from './canonical-json.ts';
import { OracleServer } from './oracle-server.ts';
import { followedRedis } from './releases.ts';
import type { RedisProgram } from './releases.ts';

const advice = 'Record it with: npm run test:record';
/** Digests do not compress, and 64 bits are enough to notice a change. */
const digestLength = 16;
const shownMax = 2000;

type Ask<T> = (redis: OracleServer) => Promise<T>;

interface Answer {
  /** The digest of the question, so that a changed case is not compared with an old answer. */
  readonly digest: string;
  readonly value: unknown;
}

interface RecordingOptions {
  /** The server that answers, unless a case names another. Default: the one that Kiwi follows. */
  readonly redis?: RedisProgram;
  /** Additional configuration options of the server. */
  readonly configuration?: Readonly<Record<string, string>>;
  /** Default: whether `npm run test:record` runs. */
  readonly isRecording?: boolean;
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/**
 * What redis-server answered to a group of cases, so that these also run on machines without it.
 * The file is JSON. It is compressed, because some cases read megabytes.
 */
export class Recording {
  readonly #file: URL;
  readonly #redis: RedisProgram;
  readonly #configuration: RecordingOptions['configuration'];
  readonly #isRecording: boolean;
  readonly #answers: Map<string, Answer>;
  readonly #servers = new Map<RedisProgram, OracleServer>();
  readonly #installed = new Map<RedisProgram, boolean>();

  constructor(folder: URL, title: string, options: RecordingOptions = {}) {
    this.#file = new URL(`${title.toLowerCase().replace(/\W+/g, '-')}.json.br`, folder);
    this.#redis = options.redis ?? followedRedis;
    this.#configuration = options.configuration;
    this.#isRecording = options.isRecording ?? process.env['TEST_RECORD'] === 'yes';
    const isRead = !this.#isRecording && existsSync(this.#file);
    const text = isRead ? brotliDecompressSync(readFileSync(this.#file)).toString() : '[]';
    this.#answers = new Map(JSON.parse(text) as [string, Answer][]);
  }

  /**
   * Returns the recorded answer to a question. Only a run that records calls `ask`.
   * @throws Error when the question is new or has changed
   */
  async answerTo<T>(name: string, question: unknown, ask: Ask<T>, redis = this.#redis): Promise<T> {
    const digest = sha256(JSON.stringify(question));
    if (this.#isRecording) {
      if (this.#answers.has(name)) throw new Error(`Two cases are named "${name}".`);
      this.#answers.set(name, { digest, value: await ask(await this.#serverOf(redis)) });
    }
    const answer = this.#answers.get(name);
    if (answer?.digest === digest) return answer.value as T;
    throw new Error(`"${name}" is new or has changed. ${advice}`);
  }

  /**
   * Returns the recorded answer and, where the server is installed, a live one. It suits answers
   * that vary between runs, so the caller compares Kiwi with each.
   */
  async answersTo<T>(
    name: string,
    question: unknown,
    ask: Ask<T>,
    redis = this.#redis,
  ): Promise<[recorded: T, ...live: T[]]> {
    const recorded = await this.answerTo(name, question, ask, redis);
    if (this.#isRecording || !this.#isInstalled(redis)) return [recorded];
    return [recorded, await ask(await this.#serverOf(redis))];
  }

  /**
   * Returns a recorded answer that is the same in every run.
   * @throws Error when the server is installed and gives another
   */
  async checkedAnswerTo<T>(
    name: string,
    question: unknown,
    ask: Ask<T>,
    redis = this.#redis,
  ): Promise<T> {
    const answers = await this.answersTo(name, question, ask, redis);
    const [recorded, live = recorded] = answers.map(canonicalJson);
    if (live === recorded) return answers[0];
    throw new Error(`"${name}" is stale. ${advice}\nRecorded: ${recorded}\nLive:     ${live}`);
  }

  /**
   * Throws unless the server's answer equals `ours`. The file keeps only a digest, which suits long
   * answers and those that contain Redis's documentation.
   */
  async expectSame<T>(name: string, ours: T, ask: Ask<T>, redis = this.#redis): Promise<void> {
    const text = canonicalJson(ours);
    const digestOf = (json: string) => sha256(json).slice(0, digestLength);
    const askForDigest: Ask<string> = async (server) => {
      const theirs = canonicalJson(await ask(server));
      // Only a live answer can show where the two differ.
      if (theirs !== text) deepStrictEqual(JSON.parse(text), JSON.parse(theirs));
      return digestOf(theirs);
    };
    if ((await this.checkedAnswerTo(name, null, askForDigest, redis)) === digestOf(text)) return;
    throw new Error(
      `"${name}" differs from the recording. Install ${redis.program} to see where.\n` +
        `Has the case changed? ${advice}\nKiwi: ${text.slice(0, shownMax)}`,
    );
  }

  /** Stops the servers, and writes the file if this run has recorded anything. */
  async close(): Promise<void> {
    for (const server of this.#servers.values()) await server.stop();
    if (!this.#isRecording || this.#answers.size === 0) return;
    mkdirSync(new URL('.', this.#file), { recursive: true });
    writeFileSync(this.#file, brotliCompressSync(JSON.stringify([...this.#answers])));
  }

  #isInstalled(redis: RedisProgram): boolean {
    const isInstalled = this.#installed.get(redis) ?? findProgram(redis.program) !== null;
    this.#installed.set(redis, isInstalled);
    return isInstalled;
  }

  async #serverOf(redis: RedisProgram): Promise<OracleServer> {
    const server =
      this.#servers.get(redis) ?? (await OracleServer.start(this.#configuration, redis));
    this.#servers.set(redis, server);
    return server;
  }
}
