import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, secretFlag, waitUntil } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';
import { needs } from '@kiwi/test-needs';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { accessibilityFaults, launchBrowser, watchFaults } from './browser.ts';

/** For a machine that is busy with other tests. */
const longMs = 60_000;

needs(describe, 'chromium')('edits in the web console, of keys in another shard', () => {
  let cluster: KiwiCluster;
  let browser: Browser;
  let redis: Redis;
  let page: Page;
  let faults: readonly string[];
  let key = '';
  let keys = 0;
  const home = () => `http://127.0.0.1:${cluster.node(0).port}/`;
  beforeAll(async () => {
    [cluster, browser] = await Promise.all([
      KiwiCluster.start(1, ['--shards=2', secretFlag]),
      launchBrowser(),
    ]);
    redis = new Redis(cluster.node(0).port);
    page = await browser.newPage();
    page.setDefaultTimeout(longMs);
    faults = watchFaults(page);
  });
  afterEach(async () => {
    await page.keyboard.press('Escape');
    await allow('+@all');
    expect(faults).toEqual([]);
  });
  afterAll(async () => {
    redis.disconnect();
    await browser.close();
    await cluster.destroy();
  });

  type Args = [name: string, ...args: (string | number | Buffer)[]];
  const allow = (...rules: string[]) => redis.call('ACL', 'SETUSER', 'default', ...rules);
  const call = (...[name, ...args]: Args) => redis.call(name, key, ...args);
  const see = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const seeRow = (name: RegExp) => page.getByRole('row', { name }).waitFor();
  const box = (name: string) => page.getByRole('textbox', { name, exact: true }).last();
  const press = (name: string) =>
    page.getByRole('button', { name, exact: true }).last().press('Enter');
  async function save(field: string, text: string, result: string | RegExp): Promise<void> {
    await box(field).fill(text);
    await press('Save');
    await see(result);
  }
  async function open(...commands: Args[]): Promise<void> {
    key = keyOfShard(1, 2, `key${keys++}`);
    for (const command of commands) await call(...command);
    await page.goto(`${home()}#/keys?key=${encodeURIComponent(key)}`);
    await page.getByRole('heading', { name: key }).waitFor();
  }

  for (const rule of ['-@scripting', '-@transaction']) {
    it(`keep another write, large numbers and the TTL of a document, with ${rule}`, async () => {
      await allow(rule);
      const json = (name: string, stock: number) =>
        `{"name":"${name}","stock":${stock},"id":18446744073709551615,"kg":1.0,"é":"\\r\\n"}`;
      await open(['JSON.SET', '$', json('fig', 5)], ['PEXPIREAT', 4e12]);
      await call('JSON.SET', '$.stock', 2);
      const text = (await box('Value').inputValue()).replace('fig', 'kiwi');
      await save('Value', text, 'The value has changed');
      expect(await call('JSON.GET')).toBe(json('fig', 2));
      expect(await box('Value').inputValue()).toBe(text);
      await box('Value').fill((await box('Stored now').inputValue()).replace('fig', 'kiwi'));
      await press('Overwrite');
      await see('Saved.');
      expect([await call('JSON.GET'), await call('PEXPIRETIME')]).toEqual([json('kiwi', 2), 4e12]);
    });

    it(`remove one of several equal elements of a list, with ${rule}`, async () => {
      await allow(rule);
      const binary = Buffer.from([0, 255, 34]);
      await open(['RPUSH', 'a', binary, 'a', 'a']);
      await press('Remove 2');
      await call('LPOP');
      await press('Remove');
      await see('The list has changed');
      await call('LPUSH', 'a');
      await press('Remove');
      await see('Removed.');
      expect(await call('LRANGE', 0, -1)).toEqual(['a', String(binary), 'a']);
    });
  }

  it('keep another write, CRLF and the TTL of a string', async () => {
    await open(['SET', 'é\r\nb', 'PXAT', 4e12]);
    expect(await box('Value').inputValue()).toBe('é\nb');
    await save('Value', 'é\nc', 'Saved.');
    await call('APPEND', '!');
    await save('Value', 'mine', 'The value has changed');
    expect([await call('GET'), await call('PEXPIRETIME')]).toEqual(['é\r\nc!', 4e12]);
  });

  it('show and keep the TTL of a field, and compare only that field', async () => {
    await open(['HSET', 'a', 1, 'b', 1], ['HPEXPIREAT', 4e12, 'FIELDS', 1, 'a']);
    await seeRow(/^a 1 \d+\sd/);
    await press('Edit a');
    await call('HINCRBY', 'a', 1);
    await save('Value', 'mine', 'This field has changed');
    expect(await box('Stored now').inputValue()).toBe('2');
    expect(await accessibilityFaults(page)).toEqual([]);
    await call('HSET', 'b', 2);
    await press('Overwrite');
    await see('Saved.');
    expect(await redis.hgetall(key)).toEqual({ a: 'mine', b: '2' });
    expect(await call('HPEXPIRETIME', 'FIELDS', 1, 'a')).toEqual([4e12]);
    await press('Edit b');
    await call('PEXPIREAT', 1);
    await save('Value', 'late', 'The key has expired');
    expect(await call('EXISTS')).toBe(0);
  });

  const collections: Args[] = [
    ['HSET', 'a', 1],
    ['RPUSH', 'a'],
    ['SADD', 'a'],
    ['ZADD', 1, 'a'],
    ['XADD', '*', 'a', 1],
    ['BF.ADD', 'a'],
  ];
  for (const creation of collections) {
    it(`add to the key of ${creation[0]} only while it exists, and delete it by a script`, async () => {
      const add = creation[0] === 'BF.ADD' ? 'Add an item' : 'Add';
      await open(creation);
      await press(add);
      for (const one of await page.getByRole('dialog').getByRole('textbox').all())
        await one.fill('7');
      await call('DEL');
      await press(add);
      await see('The key has expired');
      expect(await call('EXISTS')).toBe(0);
      await call(...creation);
      await press(add);
      await see('Added.');
      await seeRow(/\b7\b|inserted 2/);
      await allow('-@transaction');
      await press('Delete');
      await press('Delete');
      await see('Choose a key');
      expect(await call('EXISTS')).toBe(0);
    });
  }

  it('neither replace nor remove a score that the user has not seen', async () => {
    await open(['ZADD', 0.1, 'a']);
    await press('Edit a');
    await save('Score', '1e30', 'Saved.');
    await press('Add');
    await box('Member').fill('a');
    await box('Score').fill('3');
    await press('Add');
    await see('This member exists already');
    await press('Cancel');
    await press('Remove a');
    await see('the key is deleted too');
    await call('ZADD', 4, 'a');
    await press('Remove');
    await see('This member has changed');
    await press('Remove anyway');
    await see('This key does not exist');
  });

  it('refuse a TTL that would delete the key, or replace an unseen one', async () => {
    await open(['SET', 'a']);
    await box('Value').fill('unsaved');
    await press('Set TTL');
    for (const text of ['-1', '0', '']) await save('Seconds from now', text, '1 or more');
    expect(await call('TTL')).toBe(-1);
    await call('PEXPIREAT', 4e12);
    await save('Seconds from now', '7000', 'The TTL has changed');
    await press('Overwrite');
    await see(/expires in 1\sh/);
    await press('Remove TTL');
    await press('Remove TTL');
    await see('never expires');
    expect([await call('TTL'), await box('Value').inputValue()]).toEqual([-1, 'unsaved']);
  });

  it('name the key that they delete, and compare it, also on a full node', async () => {
    await open(['HSET', 'a', 1, 'b', 2]);
    await press('Delete');
    await see(`the hash “${key}” in database 0, with 2 fields.`);
    await call('HSET', 'a', 3);
    await press('Delete');
    await see('The key has changed');
    await call('HSET', 'a', 1);
    const isFull = () =>
      call('HSET', 'a', 1).then(
        () => false,
        (error) => /OOM/.test(String(error)),
      );
    await redis.config('SET', 'maxmemory', 2);
    try {
      await waitUntil('the node is full', isFull);
      await press('Delete');
      await see('Choose a key');
    } finally {
      await redis.config('SET', 'maxmemory', 0);
    }
    expect(await call('EXISTS')).toBe(0);
    await waitUntil('the node takes writes', async () => !(await isFull()));
  });

  it('create no key over another one', async () => {
    await open(['SADD', 'a']);
    await press('New key');
    await box('Name').fill(key);
    for (const type of ['string', 'set']) {
      await page.getByRole('dialog').getByRole('combobox').selectOption(type);
      await press('Create');
      await see('There is a key with this name already');
    }
    expect(await call('SMEMBERS')).toEqual(['a']);
  });

  it('run once, and report an unknown outcome, if the answer is lost', async () => {
    await open(['RPUSH', 'a']);
    await page.route(
      '**/console/edit',
      async (route) => {
        await route.fetch();
        await route.fetch();
        await route.abort();
      },
      { times: 1 },
    );
    await press('Add');
    await box('Element').fill('b');
    await press('Add');
    await see('may or may not have been applied');
    expect(await page.locator('dialog .primary').isDisabled()).toBe(true);
    expect(await call('LRANGE', 0, -1)).toEqual(['a', 'b']);
  });

  it('do not run at another process than the one that the page has asked', async () => {
    await open(['RPUSH', 'a']);
    await page.route('**/console/session', (route) => route.fulfill({ json: { process: 'x' } }), {
      times: 1,
    });
    await press('Add');
    await box('Element').fill('b');
    await press('Add');
    await see('meant for another node');
    expect(await call('LRANGE', 0, -1)).toEqual(['a']);
  });

  it('remove whole entries of a stream, whose groups a reader sees too', async () => {
    await open(
      ...[1, 2, 3, 4].map((n): Args => ['XADD', `179000000000${n}-0`, 'item', 'fig', 'n', n]),
    );
    await redis.xgroup('CREATE', key, 'mail', '0');
    await redis.xreadgroup('GROUP', 'mail', 'ada', 'COUNT', 1, 'STREAMS', key, '>');
    await press('Reload');
    await seeRow(/^mail 1 1 3 1790000000001-0$/);
    await press('Remove 1790000000003-0');
    await see(/whole entry “1790000000003-0”.*item: fig\sn: 3/s);
    await press('Remove');
    await seeRow(/^mail 1 1 unknown/);
    await allow('-@write');
    await page.reload();
    await press('mail');
    await seeRow(/^ada 1 \d/);
    await seeRow(/^1790000000001-0 ada .* 1$/);
    const buttons = page.getByRole('article').getByRole('button');
    expect(await buttons.allTextContents()).toEqual(['Reload', 'mail']);
    expect(await accessibilityFaults(page)).toEqual([]);
  });

  it('stay out of the list of slow commands', async () => {
    await redis.config('SET', 'slowlog-log-slower-than', 0, 'slowlog-max-len', 1000);
    await redis.slowlog('RESET');
    await open(['SET', 'theirs']);
    await redis.config('SET', 'slowlog-log-slower-than', -1);
    expect(String(await redis.slowlog('GET', -1))).toContain('GETRANGE');
    await page.goto(home());
    await see(`SET ${key} theirs`);
    const listed = await page.locator('.ranking code').allTextContents();
    expect(listed.filter((line) => !/^(set |config|slowlog reset)/i.test(line))).toEqual([]);
  });
});
