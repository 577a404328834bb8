import { afterEach, expect, jest, test } from '@jest/globals';
import { runAll } from './commands.ts';
import { commandsMax } from './console-data.ts';

afterEach(() => void jest.restoreAllMocks());

test('more commands than fit into a request take several, and keep their order', async () => {
  const sizes: number[] = [];
  jest.spyOn(globalThis, 'fetch').mockImplementation(async (_url, init) => {
    const { commands } = JSON.parse(await (init?.body as Blob).text()) as { commands: string[][] };
    sizes.push(commands.length);
    return Response.json({ replies: commands.map(([, key]) => key) });
  });
  const keys = Array.from({ length: 2 * commandsMax + 1 }, (_, i) => `{tag}${i}`);
  const replies = await runAll(
    0,
    keys.map((key) => ['TYPE', key]),
  );
  expect(replies).toEqual(keys);
  expect(sizes).toEqual([commandsMax, commandsMax, 1]);
});
