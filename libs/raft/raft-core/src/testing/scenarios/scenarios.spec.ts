import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { runScenario } from './run-scenario.ts';
import { parseScenario, renderScenario } from './scenario-file.ts';

const folder = join(import.meta.dirname, '../../../scenarios');
const update = process.env['UPDATE_SCENARIOS'] === '1';
const hint =
  'The core does not do what the scenario tells. If that is meant: UPDATE_SCENARIOS=1 writes the new transcripts; read the difference.';

describe('scenarios', () => {
  const files = readdirSync(folder).filter((file) => file.endsWith('.txt'));

  it.each(files)('%s runs as described', (file) => {
    const path = join(folder, file);
    const text = readFileSync(path, 'utf8');
    const parts = parseScenario(text);
    const told = renderScenario(parts, runScenario(`scenarios/${file}`, parts));
    if (update) writeFileSync(path, told);
    // Compare objects, so that the difference includes the hint.
    else expect({ [hint]: told.split('\n') }).toEqual({ [hint]: text.split('\n') });
  });

  it('are all listed in their README, with their titles', () => {
    const readme = readFileSync(join(folder, 'README.md'), 'utf8');
    for (const file of files) {
      const [title = ''] = readFileSync(join(folder, file), 'utf8').split('\n');
      expect(readme.split('\n').find((line) => line.includes(`](${file})`))).toContain(title);
    }
  });
});
