import { StorageError } from '@kiwi/kernel';

/**
 * Damage of a backup that a restore can get past, although its result may then be old or wrong.
 * Restores and checks both judge by this.
 */
export class Defects {
  readonly sentences: string[] = [];
  readonly #areAccepted: boolean;

  constructor(areAccepted: boolean) {
    this.#areAccepted = areAccepted;
  }

  /** @throws StorageError `KIWI_BACKUP_DAMAGED`, unless the user has accepted defects */
  report(defects: readonly string[]): void {
    this.sentences.push(...defects);
    if (defects.length === 0 || this.#areAccepted) return;
    throw new StorageError(
      'KIWI_BACKUP_DAMAGED',
      `${defects.join(' ')} The result could be old or wrong. To accept that, restore with ` +
        '--or-earlier.',
      { details: { defects } },
    );
  }
}
