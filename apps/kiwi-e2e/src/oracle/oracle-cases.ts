import { dataCommands } from '@kiwi/commands';
import {
  arityScript,
  isAmong,
  luaCases,
  oracleCases,
  randomGroupCommands,
  randomLuaCalls,
  randomScriptedCommands,
} from '@kiwi/redis-oracle';
import type { Script } from '@kiwi/redis-oracle';
import { connectionScript } from './connection-cases.ts';
import { sessionCases } from './session-cases.ts';

const randomCaseCommands = 25;

/** The hand-written scripts that this release of Redis answers as Kiwi does, with unique names. */
export function handWrittenCases(release: string): readonly Script[] {
  const all = [
    ...Object.entries(oracleCases).flatMap(([group, scripts]) =>
      scripts.map((script) => ({ ...script, name: `${group}: ${script.name}` })),
    ),
    arityScript(dataCommands, release),
    connectionScript,
    ...luaCases,
    ...sessionCases,
  ];
  return all.filter(({ releases = {} }) => isAmong(release, releases));
}

/** A short sequence of random commands. The same seed gives the same commands. */
export function randomCase(seed: number): Script {
  return { name: `seed ${seed}`, commands: randomGroupCommands(seed, randomCaseCommands) };
}

/** Like {@link randomCase}, with scripts and functions. */
export function randomLuaCase(seed: number): Script {
  const commands = [randomLuaCalls, randomScriptedCommands].flatMap((make) =>
    make(seed, randomCaseCommands),
  );
  return { name: `Lua, seed ${seed}`, commands };
}
