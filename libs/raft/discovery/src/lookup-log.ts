import type { Cancel, Logger } from '@kiwi/kernel';
import type { NameResolver } from '@kiwi/kernel/names';

/** Logs when the look-up of a name becomes slow, fails or recovers, and not for every dial. */
export function logLookups(names: NameResolver, logger: Logger): Cancel {
  return names.onChange((name, trouble) => {
    if (trouble === null) return logger.info('lookup_recovered', { name });
    const fields = { name, reason: trouble.description };
    if (trouble.state === 'slow') logger.warn('lookup_slow', fields);
    else logger.warn('lookup_failed', fields);
  });
}
