export type {
  BackupConfiguration,
  CheckpointConfiguration,
  ClusterConfiguration,
  Configuration,
  LogConfiguration,
  ServerConfiguration,
  TlsConfiguration,
} from './configuration.ts';
export { isLoopback } from '@kiwi/kernel';
export { formatAddress, isServiceName, parseMember } from './member-address.ts';
export type { MemberAddress } from './member-address.ts';
export {
  foundingMachines,
  localAddress,
  machineAt,
  memberOn,
  otherAddresses,
  ownMachine,
  ownMember,
  reachableHost,
} from './members.ts';
export { suggestion } from './nearest-name.ts';
export { parseConfig } from './parse-config.ts';
export type { ConfigurationSources } from './parse-config.ts';
export { rewriteFile } from './rewrite/rewrite-file.ts';
export { runningNameOf, runningSettingsOf } from './running-settings.ts';
export type { RunningSettings } from './running-settings.ts';
export { configNameOf, settingPathOf } from './schema/names.ts';
export { parseQuantity } from './schema/quantity.ts';
export { settings as declaredSettings } from './schema/settings.ts';
export type { Setting } from './schema/settings.ts';
export { parseCommandLine } from './sources/command-line.ts';
export type { ParameterRules } from './sources/findings.ts';
export { decodeText, encodingFault, firstEncodingFault } from './sources/text-encoding.ts';
export type { ConfigurationFile } from './sources/toml-file.ts';
export { withoutPasswords } from './sources/without-passwords.ts';
export { helpText, sampleConfiguration, printConfiguration } from './text/help-text.ts';
export { settingsReference } from './text/reference.ts';
export { secretAdvice } from './validation/secret.ts';
export { findOtherDirective } from './redis/other-directives.ts';
export { addressFileVariable } from './sources/environment.ts';
