import type { DetachedServer } from '@kiwi/test-cluster';

const colours = [36, 33, 35, 32, 34, 95, 96, 93, 92];

/** Whether this terminal shows colours (https://no-color.org). */
export const colourful = process.stdout.isTTY === true && !process.env.NO_COLOR;

/** Prints a line of this tool. */
export function say(text: string) {
  process.stdout.write(colourful ? `\u001b[1m${text}\u001b[0m\n` : `${text}\n`);
}

/**
 * Copies the lines that a node writes to the terminal, each prefixed with the node's name in its
 * colour.
 */
export function showOutput(node: DetachedServer, id: number) {
  const name = `node ${id} |`;
  const prefix = colourful ? `\u001b[${colours[(id - 1) % colours.length]}m${name}\u001b[0m` : name;
  node.onLine = (line) => process.stdout.write(`${prefix} ${line}\n`);
}
