import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';

const columnsDefault = 40;
const columnsMax = 200;

/**
 * Draws half a fruit, `columns` wide: skin, flesh, and seeds around the middle. Characters are
 * about twice as high as wide.
 */
function fruit(columns: number): string {
  const radius = columns / 2;
  const rows = Math.ceil(columns / 2);
  let text = '';
  for (let row = 0; row < rows; row++) {
    let line = '';
    for (let column = 0; column < columns; column++) {
      const x = (column + 0.5 - radius) / radius;
      const y = (row + 0.5 - rows / 2) / (rows / 2);
      line += partAt(Math.hypot(x, y), Math.atan2(y, x));
    }
    text += `${line.trimEnd()}\n`;
  }
  return text;
}

function partAt(distance: number, angle: number): string {
  if (distance > 1) return ' ';
  if (distance > 0.9) return '#';
  if (distance < 0.2) return ' ';
  const isRay = Math.cos(angle * 12) > 0.75;
  if (distance > 0.3 && distance < 0.5 && isRay) return '*';
  return isRay ? ':' : '.';
}

export const lolwut: ServerCommand<'node'> = {
  ...ordinary,
  name: 'lolwut',
  syntax: '[VERSION version:integer]',
  arity: -1,
  flags: ['readonly', 'fast'],
  categories: ['read', 'fast'],
  since: '5.0.0',
  summary: 'Draws a kiwi of the given width and shows the version.',
  complexity: 'O(N) where N is the number of characters drawn',
  run(client, args) {
    const rest = (args[1] ?? '').toLowerCase() === 'version' ? args.slice(3) : args.slice(1);
    const asked = rest[0] ?? String(columnsDefault);
    if (!/^-?\d{1,9}$/.test(asked)) {
      return client.reply.error('ERR value is not an integer or out of range');
    }
    const columns = Math.min(Math.max(Number(asked), 8), columnsMax);
    const { kiwiVersion } = client.context.node;
    client.reply.verbatim('txt', `${fruit(columns)}\nKiwi ver. ${kiwiVersion}\n`);
  },
};
