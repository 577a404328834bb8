import { isRefusedCommand } from '../commands/refused-commands.ts';

/** Commands and categories of Redis 8, of the modules that come with it, and of Valkey 9. */
const newer = `
  arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset
  arnext arop arring arscan arseek arset client|capa client|import-source clusterscan
  cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations cluster|migrateslots
  cluster|migration cluster|slot-stats cluster|syncslots commandlog commandlog|get commandlog|help
  commandlog|len commandlog|reset delex delifeq digest hotkeys hotkeys|get hotkeys|help
  hotkeys|reset hotkeys|start hotkeys|stop increx msetex script|show trimslots vadd vcard vdim
  vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim xackdel xcfgset
  xdelex xidmprecord xnack
  @array @bloom @cms @cuckoo @json @search @tdigest @timeseries @topk
`;

const newerNames: ReadonlySet<string> = new Set(newer.trim().split(/\s+/));

/**
 * Whether Redis or Valkey has a command or `@category` of this name in lower case, which Kiwi may
 * lack. Rules may name it. Any other unknown name is probably a mistake, and would protect nothing.
 */
export function isForeignName(name: string): boolean {
  return isRefusedCommand(name) || newerNames.has(name);
}
