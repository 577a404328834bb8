// Writes the generated parts of docs/reference, and control.proto. It reads the compiled libraries,
// so build first. With --check it writes nothing, and fails if a file differs from the source.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { format } from 'oxfmt';
import { root } from '../package/workspace.ts';
import { controlProto } from './control-proto.ts';
import { libraryApis } from './library-api.ts';
import { logEventTables } from './log-events.ts';
import { metricsTable } from './metrics.ts';
import { commandTables } from './redis-commands.ts';
import { routeTable } from './routes.ts';

const { check } = parseArgs({ options: { check: { type: 'boolean' } } }).values;
const generatedPart = /(<!-- begin: .*-->\n)[^]*(\n<!-- end -->)/;
const formatting = { singleQuote: true, printWidth: 100, proseWrap: 'never' } as const;

const pages = {
  'commands.md': commandTables(),
  'log-events.md': logEventTables(),
  'metrics.md': metricsTable(),
  'http.md': routeTable(),
  ...libraryApis(),
};

for (const [name, content] of Object.entries(pages)) {
  const page = `docs/reference/${name}`;
  const before = await readFile(join(root, page), 'utf8');
  if (!generatedPart.test(before)) throw new Error(`${page} has no marks for the generated part.`);
  const filled = before.replace(generatedPart, (_, begin, end) => `${begin}\n${content}\n${end}`);
  const { code: after, errors } = await format(page, filled, formatting);
  if (errors[0] !== undefined) throw new Error(`${page} cannot be formatted: ${errors[0].message}`);
  await update(page, after);
}
await update('proto/kiwi/shard/v1/control.proto', await controlProto());

async function update(file: string, text: string) {
  if (text === (await readFile(join(root, file), 'utf8'))) return;
  if (check) {
    console.error(`${file} differs from the source. Run "npm run docs".`);
    process.exitCode = 1;
  } else {
    await writeFile(join(root, file), text);
    console.log(`Wrote ${file}.`);
  }
}
