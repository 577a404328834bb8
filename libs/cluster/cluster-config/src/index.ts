export type {
  BackupConfiguration,
  CheckpointConfiguration,
  ClusterConfiguration,
  Configuration,
  LogConfiguration,
  RaftConfiguration,
  ServerConfiguration,
  StorageConfiguration,
  TlsConfiguration,
} from './configuration.ts';
export { formatAddress, parseMember } from './member-address.ts';
export type { MemberAddress } from './member-address.ts';
export type { ParameterRules } from './parameter-rules.ts';
export { parseConfig } from './parse-config.ts';
export type { ConfigurationSources } from './parse-config.ts';
export { rewriteFile } from './rewrite/rewrite-file.ts';
export type { TomlChange } from './rewrite/rewrite-toml.ts';
export { settingFlags, settingPathOf } from './schema/names.ts';
export { parseCommandLine } from './sources/command-line.ts';
export type { CommandLine, CommandLineAction } from './sources/command-line.ts';
export type { EffectiveSetting, Origin, OriginKind, SettingValue } from './sources/origin.ts';
export { decodeText } from './sources/text-encoding.ts';
export type { ConfigurationFile } from './sources/toml-file.ts';
export { settingsReference } from './text/settings-reference.ts';
export { helpText } from './text/help-text.ts';
export { printConfiguration } from './text/print-configuration.ts';
export { sampleConfiguration } from './text/sample-configuration.ts';
export { suggestion } from './validation/nearest-name.ts';
export { withoutAutomaticPorts } from './members/extra-ports.ts';
export type { ExtraPort } from './members/extra-ports.ts';
export {
  foundingMachines,
  localAddress,
  machineAt,
  memberOn,
  ownMachine,
} from './members/machines.ts';
export { otherAddresses, ownMember, reachableHost } from './members/members.ts';
export { parseQuantity } from './schema/quantity.ts';
