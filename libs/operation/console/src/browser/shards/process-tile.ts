import type { LoadPoint } from '../console-data.ts';
import { problemsOf } from '../live/verdict.ts';
import type { ConsoleMove, ShardProcess } from '../shards-data.ts';
import { element, setAttributes, setText } from '../view/dom.ts';
import { shortCount } from '../view/format.ts';
import { isMember } from './shard-facts.ts';

export interface TileContent {
  readonly term: number;
  readonly process: ShardProcess;
  readonly point: LoadPoint | null;
  /** Those of this shard. */
  readonly moves: readonly ConsoleMove[];
}

type Tone = 'plain' | 'planned' | 'moving' | 'attention' | 'trouble';

const roles: Readonly<Record<ShardProcess['role'], string>> = {
  leader: 'Leader',
  voter: 'Voter',
  learner: 'Learner',
  standby: 'Standby',
  forwarder: 'Forwards',
};

/** The process of one shard on one machine. Words say everything that colours say. */
export class ProcessTile {
  readonly root: HTMLElement;
  readonly #role = element('b');
  readonly #load = element('span');
  readonly #note = element('small');
  readonly #tile = element('div', { class: 'tile' }, this.#role, ' ', this.#load, ' ', this.#note);

  constructor(machine: number) {
    const attributes = { class: 'shard-process', 'data-title': `Machine ${machine}` };
    this.root = element('td', attributes, this.#tile);
  }

  show(content: TileContent): void {
    const { process, point } = content;
    const [tone, note] = noteOf(content);
    const problems = problemsOf(process.state).map(({ title, detail }) => `${title}. ${detail}`);
    setAttributes(this.#tile, {
      'data-role': process.role,
      'data-tone': tone,
      title: problems.length > 0 && problems.join('\n'),
    });
    setText(this.#role, roles[process.role]);
    const hasLoad = point !== null && isMember(process);
    setText(this.#load, hasLoad ? `${shortCount(point.reads + point.writes)}/s` : '');
    setText(this.#note, note);
  }
}

function noteOf({ term, process, moves }: TileContent): readonly [Tone, string] {
  const { machine, role, contact, lagEntries, lagMs } = process;
  if (contact === 'silent') return ['trouble', 'unreachable'];
  if (contact === 'cutOff') return ['trouble', 'cut off from leader'];
  const [problem] = problemsOf(process.state);
  if (problem !== undefined) return ['attention', problem.brief];
  if (contact === 'unsharded') return ['attention', 'without shards'];
  const entries = lagEntries === null ? [] : [`lag ${shortCount(lagEntries)}`];
  const lag = lagMs === undefined ? entries : [`lag ${(lagMs / 1000).toFixed(1)} s`];
  const position = role === 'leader' ? [`term ${term}`] : lag;
  const move = moves.find(({ from, to }) => from === machine || to === machine);
  if (move === undefined) return ['plain', position.join()];
  const arrives = move.to === machine;
  if (move.stage === 'planned') {
    return arrives ? ['planned', 'will join'] : ['plain', [...position, 'will leave'].join(' · ')];
  }
  return ['moving', [...position, arrives ? 'joining' : 'leaving'].join(' · ')];
}
