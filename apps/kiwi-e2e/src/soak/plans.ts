import { parseArgs } from 'node:util';
import { wholeNumber } from '../harness/command-line.ts';
import { allFaults } from './faults/all-faults.ts';
import { growth } from './operations/growth/growth.ts';
import { none } from './operations/operation.ts';
import { rebalance } from './operations/rebalance.ts';
import { reshard } from './operations/reshard.ts';
import { upgrade } from './operations/upgrade.ts';
import { presets } from './presets/presets.ts';
import type { Preset } from './presets/presets.ts';
import { chosen, defaults } from './stage/plan.ts';
import type { Choice, Plan } from './stage/plan.ts';
import { allWorkloads, programsOf } from './workloads/all-workloads.ts';

export const operationOf = (name: string) =>
  chosen('during', { none, reshard, rebalance, upgrade, growth }, name);

/** Otherwise every restart would replay all the scripts since the run began. */
const usualFlags = ['--checkpoint-log-bytes=262144'];

/** These options take neither 0 nor `none`. */
const positive = 'workloads shards runs freshEvery queues pushers jobs writesPerSecond'.split(' ');

const optionOf = (key: string) => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** The runs that a command line asks for. Its options override those of its preset. */
export function plansOf(args: readonly string[]): { seed: number; plans: Plan[] } {
  const options: Record<string, { type: 'string' | 'boolean'; multiple?: boolean }> = {
    preset: { type: 'string' },
    'server-flag': { type: 'string', multiple: true },
  };
  for (const [key, usual] of Object.entries(defaults)) {
    options[optionOf(key)] = { type: usual === false ? 'boolean' : 'string' };
  }
  const { values } = parseArgs({ args: [...args], options });
  const given: Partial<Plan> = Object.fromEntries(
    Object.entries(defaults)
      .filter(([key]) => optionOf(key) in values)
      .map(([key, usual]) => [key, parse(optionOf(key), usual, String(values[optionOf(key)]))]),
  );
  const { split, ...preset }: Preset =
    'preset' in values ? chosen('preset', presets, String(values['preset'])) : {};
  const plan: Plan = {
    ...defaults,
    seed: Math.floor(Math.random() * 1e9),
    ...operationOf(given.during ?? preset.during ?? defaults.during).defaults,
    ...preset,
    ...given,
    serverFlags: [
      ...(preset.serverFlags ?? usualFlags),
      ...((values['server-flag'] ?? []) as string[]),
    ],
  };
  programsOf(plan);
  expectPossible(plan);
  const runs = Array.from({ length: plan.runs }, (_, i) => ({ ...plan, seed: plan.seed + i }));
  const plans = runs.flatMap((run) => split?.(run) ?? run);
  plans.forEach(expectPossible);
  return { seed: plan.seed, plans };
}

/** An option has the type of its default. */
function parse(option: string, usual: unknown, text: string): unknown {
  if (typeof usual === 'number') return wholeNumber(option, text);
  if (!Array.isArray(usual)) return typeof usual === 'boolean' || text;
  return text === 'none' ? [] : text.split(',').map((item) => parse(option, usual[0], item));
}

/** The plan's workloads, faults and operation, each with the option that names it. */
export function choicesOf({ workloads, faults, during }: Plan): (readonly [string, Choice])[] {
  return [
    ...workloads.map(
      (name) => [`--workloads=${name}`, chosen('workloads', allWorkloads, name)] as const,
    ),
    ...faults.map((name) => [`--faults=${name}`, chosen('faults', allFaults, name)] as const),
    [`--during=${during}`, operationOf(during)],
  ];
}

function expectPossible(plan: Plan): void {
  const { during, faults, nodes, rounds, shards } = plan;
  const objections = [
    ...positive.map((key) => {
      const items: unknown[] = [plan[key as keyof Plan]].flat();
      return (items.length === 0 || items.includes(0)) && `--${optionOf(key)} needs at least one`;
    }),
    nodes !== 1 && nodes !== 3 && '--nodes must be 1 or 3',
    shards.length > 1 && during !== 'reshard' && 'a list in --shards needs --during=reshard',
    rounds < faults.length && `--rounds must be at least ${faults.length}, one for each fault`,
    ...choicesOf(plan).map(([option, choice]) => {
      const reason =
        nodes === 1 && !choice.standalone ? 'needs three nodes' : choice.objection?.(plan);
      return reason && `${option} ${reason}`;
    }),
  ].filter(Boolean);
  if (objections.length > 0) throw new RangeError(objections.join('\n'));
}
