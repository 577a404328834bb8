import { createCipheriv, createHash, createHmac, hkdfSync } from 'node:crypto';
import { decodeText, firstEncodingFault } from '@kiwi/cluster-config';
import { ConfigError, messageOf } from '@kiwi/kernel';

const keyBytes = 32;
/** Every rotation adds one, and those that no file needs any more can go. */
const keysMax = 1_000;

/** A restore only decrypts. */
export type KeyUse = 'encrypt' | 'decrypt';

/** A key of the key file. Nothing uses it directly, so that each purpose has a key of its own. */
export class BackupKey {
  /** It has 16 hexadecimal digits, and is no secret. */
  readonly id: string;
  readonly #secret: Buffer;
  readonly #digestKey: Buffer;
  readonly #namingKey: Buffer;

  constructor(secret: Buffer) {
    this.#secret = secret;
    this.id = this.derive('id').toString('hex', 0, 8);
    this.#digestKey = this.derive('digests');
    this.#namingKey = this.derive('names');
  }

  derive(purpose: string, salt: Uint8Array = Buffer.alloc(0)): Buffer {
    return Buffer.from(hkdfSync('sha256', this.#secret, salt, `kiwi backup ${purpose}`, keyBytes));
  }

  /**
   * A plain digest as a name would let a reader of the target confirm guessed content. GMAC is a
   * keyed digest so much faster than SHA-256 that it pays for the encryption. Its nonce may be
   * constant, because only the HMAC of its tag is ever seen.
   */
  nameOf(bytes: Uint8Array): string {
    const gmac = createCipheriv('aes-256-gcm', this.#digestKey, Buffer.alloc(12)).setAAD(bytes);
    gmac.final();
    return createHmac('sha256', this.#namingKey).update(gmac.getAuthTag()).digest('hex');
  }
}

/** The keys of a file, which has one per line. The first encrypts, and all of them decrypt. */
export class BackupKeys {
  readonly file: string;
  readonly #readFile: (file: string) => Promise<Uint8Array>;
  #all: readonly BackupKey[] = [];
  #text: string | null = null;
  readonly #use: KeyUse;

  private constructor(file: string, readFile: (file: string) => Promise<Uint8Array>, use: KeyUse) {
    this.file = file;
    this.#use = use;
    this.#readFile = readFile;
  }

  /** @throws ConfigError `KIWI_BACKUP_INVALID` */
  static async open(
    file: string,
    disk: { readFile(file: string): Promise<Uint8Array> },
    use: KeyUse = 'encrypt',
  ): Promise<BackupKeys> {
    const keys = new BackupKeys(file, () => disk.readFile(file), use);
    await keys.refresh();
    return keys;
  }

  get all(): readonly BackupKey[] {
    return this.#all;
  }

  get current(): BackupKey {
    return this.#all[0] as BackupKey;
  }

  get checksum(): number {
    const ids = this.#all.map(({ id }) => id);
    return 1 + createHash('sha256').update(ids.join()).digest().readUInt32BE();
  }

  /** @throws ConfigError `KIWI_BACKUP_INVALID`, after which the keys are as they were */
  async refresh(): Promise<void> {
    try {
      const text = decodeText(await this.#readFile(this.file));
      if (text === this.#text) return;
      this.#all = keysIn(text, this.#use);
      this.#text = text;
    } catch (cause) {
      const text = `the backup's key file ${this.file} cannot be used: ${messageOf(cause)}`;
      throw new ConfigError('KIWI_BACKUP_INVALID', text, { cause });
    }
  }
}

function keysIn(text: string, use: KeyUse): BackupKey[] {
  const undecoded = firstEncodingFault(text);
  if (undecoded !== null) throw new Error(`it ${undecoded.fault}`);
  const secrets: Buffer[] = [];
  for (const [i, whole] of text.split(/\r\n?|\n/).entries()) {
    const line = whole.replace(/#.*/, '').trim();
    if (line === '') continue;
    const fault = `line ${i + 1} is no 256-bit key, as "openssl rand -hex 32" prints one`;
    const isHex = /^[0-9a-f]{64}$/i.test(line);
    if (!isHex && !/^[\w+/-]{43}=?$/.test(line)) throw new Error(fault);
    const secret = Buffer.from(line, isHex ? 'hex' : 'base64');
    // Kiwi 1.3 took any 43 such characters, even a passphrase, so those must still decrypt.
    const isCanonical = secret.toString('base64') === line.replace(/-/g, '+').replace(/_/g, '/');
    if (!isHex && !isCanonical && use === 'encrypt' && secrets.length === 0)
      throw new Error(`${fault}. If a backup needs this line, put a new key before it`);
    secrets.push(secret);
  }
  if (secrets.length === 0) throw new Error('it has no key');
  if (secrets.length > keysMax) throw new Error(`it has more than ${keysMax} keys`);
  return secrets.map((secret) => new BackupKey(secret));
}
