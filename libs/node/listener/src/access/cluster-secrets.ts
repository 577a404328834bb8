import { decodeText, encodingFault } from '@kiwi/cluster-config';
import type { ClusterConfiguration } from '@kiwi/cluster-config';
import type { Disk } from '@kiwi/data-directory';
import { ConfigError, proofOf, provenSecret, repeat } from '@kiwi/kernel';
import type { Cancel, Logger, Timers } from '@kiwi/kernel';
import type { MemberSecrets } from '@kiwi/raft-transport';

/** How often the file is read. */
const checkMs = 2_000;
const charactersMin = 16;
const secretsMax = 4;

type SecretSettings = Pick<ClusterConfiguration, 'secret' | 'secretFile'>;
type World = { readonly clock: Timers; readonly disk: Pick<Disk, 'readFile'> };

/**
 * The secrets by which members recognise each other. Those of a file are replaced when the file
 * changes. Open connections stay.
 */
export class ClusterSecrets {
  readonly #settings: SecretSettings;
  readonly #logger: Logger;
  readonly #disk: World['disk'];
  readonly #cancelChecks: Cancel | null;
  #current: MemberSecrets;
  #lastProblem = '';

  private constructor(
    settings: SecretSettings,
    logger: Logger,
    { clock, disk }: World,
    accepted: readonly string[],
  ) {
    this.#settings = settings;
    this.#logger = logger;
    this.#current = { accepted, isRequired: true };
    this.#disk = disk;
    this.#cancelChecks =
      settings.secretFile === '' ? null : repeat(clock, checkMs, () => void this.refresh());
  }

  /** @throws ConfigError `KIWI_SECRET_INVALID` that names the file and the problem */
  static async open(
    settings: SecretSettings,
    logger: Logger,
    world: World,
  ): Promise<ClusterSecrets> {
    const { secret, secretFile } = settings;
    const accepted = secretFile === '' ? wordsOf(secret) : await read(world.disk, secretFile);
    return new ClusterSecrets(settings, logger, world, accepted);
  }

  get current(): MemberSecrets {
    return this.#current;
  }

  /** Reads the file again. A file that cannot be used changes nothing. */
  async refresh(): Promise<void> {
    const { secretFile } = this.#settings;
    try {
      const accepted = await read(this.#disk, secretFile);
      this.#lastProblem = '';
      if (accepted.join(' ') === this.#current.accepted.join(' ')) return;
      this.#current = { accepted, isRequired: true };
      this.#logger.info('secret_changed', { file: secretFile, secrets: accepted.length });
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#lastProblem) this.#logger.warn('secret_kept', { reason: message });
      this.#lastProblem = message;
    }
  }

  stop(): void {
    this.#cancelChecks?.();
  }
}

const wordsOf = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '');

async function read(disk: World['disk'], file: string): Promise<readonly string[]> {
  const content = await disk.readFile(file).catch((cause: NodeJS.ErrnoException) => {
    const reason = cause.code === 'ENOENT' ? 'there is no such file' : cause.message;
    throw invalid(file, `cannot be read: ${reason}`, cause);
  });
  const text = decodeText(content);
  const fault = encodingFault(text);
  if (fault !== null) throw invalid(file, fault);
  const secrets = wordsOf(text);
  if (secrets.length === 0) throw invalid(file, 'is empty');
  if (secrets.length > secretsMax) throw invalid(file, `has more than ${secretsMax} secrets`);
  if (secrets.some(({ length }) => length < charactersMin)) {
    throw invalid(file, `has a secret of fewer than ${charactersMin} characters`);
  }
  return secrets;
}

function invalid(file: string, problem: string, cause?: unknown): ConfigError {
  const text = `the file ${file} (cluster.secret_file) ${problem}`;
  return new ConfigError('KIWI_SECRET_INVALID', text, { cause });
}

/** Members' clocks may differ by this much. Later, a copied proof is useless. */
export const validMs = 5 * 60_000;

/**
 * Shows that this node knows the cluster's secret, without telling it. The proof goes with requests
 * to the admin API of other nodes, also before this node is a member. It is null without a secret.
 */
export function memberProof(secrets: readonly string[], nowMs: number): string | null {
  const [secret] = secrets;
  if (secret === undefined) return null;
  return `${nowMs} ${proofOf(secret, statementAt(String(nowMs))).toString('hex')}`;
}

/** Whether a node that knows one of the secrets made the proof a short time ago. */
export function isMemberProof(
  proof: string | undefined,
  secrets: readonly string[],
  nowMs: number,
): boolean {
  const [, time = '', signed = ''] = /^(\d{1,15}) ([0-9a-f]{64})$/.exec(proof ?? '') ?? [];
  if (signed === '' || Math.abs(nowMs - Number(time)) > validMs) return false;
  return provenSecret(secrets, statementAt(time), [Buffer.from(signed, 'hex')]) !== null;
}

function statementAt(time: string): string {
  return `kiwi admin request ${time}`;
}
