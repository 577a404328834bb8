import { environmentNameOf, settingsByFlag, suggestedFlag } from '../schema/names.ts';
import type { Findings } from './findings.ts';
import { acceptNamed } from './named-value.ts';

/** Names the configuration file if there is no `--config`. */
export const configFileVariable = 'KIWI_CONFIG';
/** Names a file into which `kiwi serve` writes its host and port, for a health check. */
export const addressFileVariable = 'KIWI_ADDRESS_FILE';

const defaultPrefix = 'KIWI_DEFAULT_';

/**
 * Collects the variables such as `KIWI_DEFAULT_BINDING`, with which an image changes a default.
 * Call it before any other source is read.
 */
export function readDefaults(
  env: Readonly<Record<string, string | undefined>>,
  findings: Findings,
): void {
  for (const [label, text] of Object.entries(env)) {
    if (text === undefined || text === '' || !label.startsWith(defaultPrefix)) continue;
    const flag = flagOf(label, defaultPrefix);
    if (settingsByFlag.has(flag)) acceptNamed(flag, [text], { kind: 'default', label }, findings);
    else findings.refuse(label, null, `${defaultPrefix} must be followed by the name of a setting`);
  }
}

function flagOf(variable: string, prefix: string): string {
  return variable.slice(prefix.length).toLowerCase().replaceAll('_', '-');
}

/**
 * Collects the settings of the environment. An empty variable counts as not set. An unknown name
 * that begins with `KIWI_` is a fault: a server that ignored a misspelt KIWI_REQUIREPASS would run
 * without its password.
 */
export function readEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  findings: Findings,
): void {
  const flags = new Map(
    [...settingsByFlag.keys(), ...findings.parameterNames].map((flag) => [
      environmentNameOf(flag),
      flag,
    ]),
  );
  /** By setting, or by flag for variables that are not settings. */
  const variables = new Map<unknown, { readonly label: string; readonly text: string }>();
  for (const [label, text] of Object.entries(env)) {
    if (text === undefined || text === '' || !/^kiwi_/i.test(label)) continue;
    if (label === configFileVariable || label.startsWith(defaultPrefix)) continue;
    if (isInjected(label, text)) continue;
    const flag = flags.get(label) ?? flagOf(label, 'KIWI_');
    const subject = settingsByFlag.get(flag) ?? flag;
    const other = variables.get(subject);
    if (other !== undefined && other.text !== text) {
      const fault = `differs from ${other.label}, which is the same setting; set only one of them`;
      findings.refuse(label, null, fault);
    } else if (
      label !== environmentNameOf(flag) ||
      !acceptNamed(flag, [text], { kind: 'environment', label }, findings)
    ) {
      refuseUnknown(label, flag, findings);
    }
    variables.set(subject, { label, text });
  }
}

function refuseUnknown(label: string, flag: string, findings: Findings): void {
  const nearest = suggestedFlag(flag, ['config', ...findings.parameterNames]);
  const hint =
    nearest === null
      ? 'a name that begins with KIWI_ must be a setting (--help lists them)'
      : `did you mean ${environmentNameOf(nearest)}?`;
  findings.refuse(label, null, `unknown environment variable; ${hint}`);
}

/**
 * Variables that Kiwi reads although they are not settings, or that users set for other programs.
 */
const otherVariables: ReadonlySet<string> = new Set([
  addressFileVariable,
  // The address for clients, used in examples/.
  'KIWI_URL',
  // Container images record their release in it.
  'KIWI_VERSION',
]);

/**
 * Variables that Kubernetes adds for a Service called `kiwi` or `kiwi-…`, and Docker for a linked
 * container: `KIWI_SERVICE_HOST`, `KIWI_SERVICE_PORT_REDIS`, `KIWI_PORT_7379_TCP_ADDR`,
 * `KIWI_ENV_PATH`.
 */
const injectedNames =
  /_SERVICE_HOST$|_SERVICE_PORT(_\w+)?$|_PORT_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?$|_ENV_/;

/**
 * `KIWI_PORT=tcp://10.0.0.1:7379` is one of those, and looks like a setting. So does
 * `KIWI_NAME=/app/kiwi`.
 */
const injectedValues = /^(tcp|udp|sctp):\/\//;

/** Whether a variable begins with `KIWI_`, but was not set by the user for this server. */
function isInjected(name: string, value: string): boolean {
  if (otherVariables.has(name) || injectedNames.test(name)) return true;
  if (name.endsWith('_PORT')) return injectedValues.test(value);
  return name.endsWith('_NAME') && value.startsWith('/');
}
