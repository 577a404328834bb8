import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { needsSystem } from '@kiwi/test-needs';
import { completionScript } from './completion-script.ts';

const commands = [
  { name: 'serve', summary: 'Starts a node.', words: ['--help'] },
  { name: 'status', summary: 'Shows a cluster: all of it.', words: ['--json', '--help'] },
  { name: 'completion', summary: 'Prints a script.', words: ['--help', 'bash', 'zsh'] },
];

needsSystem(it, 'bash').each([
  [
    ['kiwi', 's'],
    ['serve', 'status'],
  ],
  [['kiwi', 'status', '--j'], ['--json']],
  [
    ['kiwi', 'completion', ''],
    ['--help', 'bash', 'zsh'],
  ],
  [['kiwi', 'unknown', ''], []],
])('bash completes %j', (words, expected) => {
  const script = `${completionScript('bash', commands)}
COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')})
COMP_CWORD=${words.length - 1}
_kiwi
echo "\${COMPREPLY[@]}"`;
  const found = execFileSync('bash', ['--norc', '-c', script], { encoding: 'utf8' }).trim();
  expect(found === '' ? [] : found.split(' ')).toEqual(expected);
});

it('zsh and fish show what each command does', () => {
  expect(completionScript('zsh', commands)).toContain("'status:Shows a cluster\\: all of it.'");
  expect(completionScript('fish', commands)).toContain(
    "-a status -d 'Shows a cluster: all of it.'",
  );
});
