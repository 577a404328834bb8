import { configParameters } from './commands/server/config-parameters.ts';
import { defaultSettings } from './settings.ts';
import type { ServerSettings } from './settings.ts';

/** A parameter of CONFIG SET, with its new value for the configuration file. */
export interface ConfigChange {
  readonly name: string;
  readonly value: string;
}

/** The server's configuration file. The package that assembles the server implements it. */
export interface ConfigFile {
  /**
   * Writes all changes durably, or none. Rejects with an error whose `message` names the obstacle.
   */
  rewrite(changes: readonly ConfigChange[]): Promise<void>;
}

/**
 * Validates parameters as CONFIG SET does on a server with the settings `present`.
 * @returns the changed settings, and one line for each error
 */
export function parseParameters(
  parameters: Readonly<Record<string, string>>,
  present: Readonly<ServerSettings> = defaultSettings,
): {
  readonly settings: Partial<ServerSettings>;
  readonly faults: readonly string[];
} {
  const settings: Partial<ServerSettings> = {};
  const faults: string[] = [];
  for (const [name, text] of Object.entries(parameters)) {
    const parse = configParameters.find((one) => one.name === name)?.parse;
    if (parse === undefined) {
      faults.push(`${name}: there is no such parameter that can be set`);
      continue;
    }
    const value = Buffer.from(text, 'utf8').toString('latin1');
    const change = parse(value, { ...present, ...settings });
    if (typeof change === 'string') faults.push(`${name}: ${change}`);
    else Object.assign(settings, change);
  }
  return { settings, faults };
}
