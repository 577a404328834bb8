import { secretAdvice } from '@kiwi/cluster-config';
import { ConfigError, onSharedTimer } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';

const lookMs = 200;

interface ReplicatedUsers {
  readonly all: readonly { readonly account: { readonly passwords: readonly string[] } }[];
  readonly memoryBytes: number;
}

/**
 * Stops a member without a secret whose data have passwords, which its configuration does not show.
 * They may be in the checkpoint, or in entries that it applies only once it has a leader.
 * @param users returns null while the member loads its data
 */
export function watchStoredPasswords(
  users: () => ReplicatedUsers | null,
  clock: Clock,
  stop: (error: ConfigError) => void,
): void {
  let checkedBytes = -1;
  const cancel = onSharedTimer(clock, lookMs, () => {
    const present = users();
    // A new password changes the size, and most looks should cost nothing.
    if (present === null || present.memoryBytes === checkedBytes) return;
    checkedBytes = present.memoryBytes;
    if (present.all.every(({ account }) => account.passwords.length === 0)) return;
    cancel();
    const fault = 'The users of this cluster have passwords, so it needs cluster.secret_file.';
    stop(new ConfigError('KIWI_CONFIG_INVALID', [fault, ...secretAdvice].join('\n')));
  });
}
