import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

export const help = `What a web request sees: one client sends SETs and GETs to three nodes, and waits for each reply.

npm run bench -- one-client [options]

  --against DIR     another checkout, already built; the two clusters take turns
  --target NAME     leader or follower (leader)
  --rounds N        rounds; medians are taken over them (9)
  --requests N      requests per round and command (2000)
  --warm-up N       requests per command before the first round (10000)
  --clients N       connections, to see what a change costs under load (1)
  --depth N         requests in a pipeline (1)
  --no-build        do not compile first
  --help            this text
`;

/**
 * @returns the options
 * @throws Error with a sentence for the user when they are invalid
 */
export function parseOptions(argv) {
  const text = (value) => ({ type: 'string', default: value });
  const flag = { type: 'boolean', default: false };
  const { values } = parseArgs({
    args: argv,
    options: {
      ...{ against: { type: 'string' }, target: text('leader'), rounds: text('9') },
      ...{ requests: text('2000'), 'warm-up': text('10000'), clients: text('1') },
      ...{ depth: text('1'), 'no-build': flag, help: flag },
    },
  });
  const { against = null, target } = values;
  if (target !== 'leader' && target !== 'follower')
    throw new Error(`--target must be leader or follower, not "${target}".`);
  if (against !== null && !existsSync(resolve(against, 'apps/kiwi-server/dist/main.js')))
    throw new Error(`${against} is no checkout of Kiwi, or it is not built.`);
  const count = (name) => {
    if (/^[1-9]\d{0,8}$/.test(values[name])) return Number(values[name]);
    throw new Error(`--${name} must be a positive whole number, not "${values[name]}".`);
  };
  return {
    ...{ help: values.help, build: !values['no-build'], against, target },
    ...{ rounds: count('rounds'), requests: count('requests'), warmUp: count('warm-up') },
    ...{ clients: count('clients'), depth: count('depth') },
  };
}
