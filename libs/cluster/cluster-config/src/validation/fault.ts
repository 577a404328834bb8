import { ConfigError } from '@kiwi/kernel';

/** A fault, reported on one line of a message. */
export interface Fault {
  /** The place of the fault: `kiwi.toml:7`, `KIWI_SERVER_PORT`, `--port`. */
  readonly where: string;
  /** `section.key`, or null if the fault does not concern a single setting. */
  readonly path: string | null;
  readonly text: string;
}

/** A fault about a value: what was found and what is allowed. */
export function valueFault(where: string, path: string, found: string, allowed: string): Fault {
  return { where, path, text: `found ${found}; allowed: ${allowed}` };
}

/** `kiwi.toml:7: server.port: found 99999; allowed: an integer from 0 to 65535` */
export function formatFault(fault: Fault): string {
  const subject = fault.path === null ? '' : `${fault.path}: `;
  return `${fault.where}: ${subject}${fault.text}`;
}

/**
 * Combines all faults into one error with the code `KIWI_CONFIG_INVALID`. After the first line,
 * there is one line for each fault.
 */
export function faultsError(faults: readonly Fault[]): ConfigError {
  const count = faults.length === 1 ? '1 fault' : `${faults.length} faults`;
  const lines = faults.map((fault) => `  ${formatFault(fault)}`);
  return new ConfigError(
    'KIWI_CONFIG_INVALID',
    [`The configuration is not valid (${count}):`, ...lines].join('\n'),
    { details: { faults } },
  );
}
