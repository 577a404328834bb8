import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { calmFlags, KiwiCluster, runKiwi, secretFlag } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { needs } from '@kiwi/test-needs';
import { accessibilityFaults, launchBrowser, watchFaults } from './browser.ts';

const withChromium = needs(describe, 'chromium');
/** For a machine that is busy with other tests. */
const longMs = 60_000;

withChromium('the web console in a browser', () => {
  let cluster: KiwiCluster;
  let browser: Browser;
  let redis: Redis;
  let faults: readonly string[] = [];
  beforeAll(async () => {
    [cluster, browser] = await Promise.all([
      KiwiCluster.start(3, [secretFlag, ...calmFlags]),
      launchBrowser(),
    ]);
    redis = new Redis(cluster.node(0).port);
    await redis.hset('user:1', { name: 'Ada', born: '1815' });
  });
  afterEach(() => expect(faults).toEqual([]));
  afterAll(async () => {
    redis.disconnect();
    await browser.close();
    await cluster.destroy();
  });

  async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
    const context = await browser.newContext(options);
    context.setDefaultTimeout(longMs);
    const page = await context.newPage();
    faults = watchFaults(page);
    const follower = (await cluster.followers())[0];
    await page.goto(`http://127.0.0.1:${follower?.port}${path}`);
    return page;
  }

  it('lists what kiwi doctor finds, also about the cluster as a whole', async () => {
    const pair = await KiwiCluster.start(2);
    try {
      const { port } = await pair.leader();
      const { output } = await runKiwi('doctor', '--json', `--address=127.0.0.1:${port}`);
      const findings = JSON.parse(output) as Record<'code' | 'what' | 'why' | 'advice', string>[];
      expect(findings.map(({ code }) => code)).toContain('even_voters');
      const page = await open('/');
      await page.goto(`http://127.0.0.1:${port}/`);
      const items = page.locator('section', { hasText: 'Findings' }).getByRole('listitem');
      for (const { what, why, advice } of findings)
        await items.getByText(`${what} ${why} ${advice}`, { exact: true }).waitFor();
      expect(await items.count()).toBe(findings.length);
      await page.context().close();
    } finally {
      await pair.destroy();
    }
  });

  it('follows a failover', async () => {
    const page = await open('/');
    const verdict = page.getByRole('status').first();
    await verdict.getByText('All 3 members are healthy').waitFor();
    await page.getByRole('listitem').getByText('There is no backup.').waitFor();
    const leader = await cluster.leader();
    const old = cluster.nodes.indexOf(leader) + 1;
    await page.getByRole('row', { name: `Node ${old} Leader` }).waitFor();

    await leader.kill();
    await verdict.getByText(new RegExp(`Member ${old} .* is unreachable`)).waitFor();
    const next = cluster.nodes.indexOf(await cluster.leader()) + 1;
    expect(next).not.toBe(old);
    await verdict.getByText(`Leader: node ${next} since`).waitFor();
    await page.getByRole('row', { name: `Node ${next} Leader` }).waitFor();
    await page.getByText(`Node ${next} was elected leader in term`).waitFor();
    await page
      .getByRole('row', { name: `Node ${old}` })
      .getByText('Unreachable')
      .waitFor();
    const lagOf = (id: number) =>
      page.getByRole('row', { name: `Node ${id}` }).locator('.column-lag');
    await lagOf(6 - old - next)
      .getByText(/entr/)
      .waitFor();
    expect(await lagOf(old).textContent()).toBe('–');

    leader.launch();
    await leader.ready();
    await verdict.getByText('All 3 members are healthy').waitFor();
    await page.context().close();
  });

  it('shows the size of a feed and the lag of its groups', async () => {
    await redis.call('FEED', 'CREATE', 'orders', 'PREFIX', 'order:');
    await redis.xgroup('CREATE', '__feed__:orders', 'mail', '0');
    await redis.multi().set('order:1', 'paid').set('order:2', 'paid').exec();
    await redis.del('order:1', 'order:2');
    const page = await open('/');
    await page.getByRole('row', { name: /^orders 4 \d+\sB mail: 4$/ }).waitFor();
    await page.context().close();
  });

  it('shows text of users as text, whatever it contains', async () => {
    const evil = `<img src=x onerror="alert('key')">`;
    await redis.hset(evil, { '<script>alert(1)</script>': '</td><svg onload=alert(2)>' });
    const page = await open('/#/keys');
    await page.getByRole('link', { name: evil }).click();
    await page.getByRole('cell', { name: '<script>alert(1)</script>', exact: true }).waitFor();
    await page.getByRole('cell', { name: '</td><svg onload=alert(2)>', exact: true }).waitFor();
    expect(await page.locator('main img, main script, main td svg').count()).toBe(0);
    await page.context().close();
  });

  it('changes values with the keyboard alone', async () => {
    const page = await open('/#/keys');
    const { keyboard } = page;
    await page.getByRole('searchbox', { name: 'Find keys' }).focus();
    await keyboard.type('user:');
    await keyboard.press('Enter');
    await page.getByRole('link', { name: 'user:1' }).focus();
    await keyboard.press('Enter');
    await page.getByRole('button', { name: 'Edit name' }).focus();
    await keyboard.press('Enter');
    const value = page.getByRole('dialog').getByRole('textbox', { name: 'Value' });
    await value.fill('Grace – ✓');
    await keyboard.press('Tab');
    await keyboard.press('Tab');
    await keyboard.press('Enter');
    await page.getByRole('cell', { name: 'Grace – ✓' }).waitFor();
    expect(await redis.hget('user:1', 'name')).toBe('Grace – ✓');
    await page.context().close();
  });

  it('creates, changes and deletes keys of each type', async () => {
    const page = await open('/#/keys');
    const dialog = page.getByRole('dialog');
    for (const type of ['string', 'hash', 'list', 'set', 'zset', 'stream']) {
      await page.getByRole('button', { name: 'New key' }).click();
      await dialog.getByRole('textbox', { name: 'Name' }).fill(`new:${type}`);
      await dialog.getByRole('combobox', { name: 'Type' }).selectOption(type);
      await dialog.getByRole('textbox', { name: 'Field' }).fill('7');
      await dialog.getByRole('textbox', { name: 'Value' }).fill('first');
      await dialog.getByRole('button', { name: 'Create' }).click();
      await page.getByRole('heading', { name: `new:${type}` }).waitFor();
      expect(await redis.type(`new:${type}`)).toBe(type);
    }
    await page.goto(`${page.url().split('#')[0]}#/keys?key=new%3Alist`);
    await page.getByRole('button', { name: 'Edit 0' }).click();
    await redis.lpush('new:list', 'in between');
    await dialog.getByRole('textbox', { name: 'Element' }).fill('changed');
    await dialog.getByRole('button', { name: 'Save' }).click();
    await dialog.getByText('The list has changed').waitFor();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    expect(await redis.lrange('new:list', 0, -1)).toEqual(['in between', 'first']);
    await page.getByRole('button', { name: 'Delete', exact: true }).click();
    await dialog.getByRole('button', { name: 'Delete' }).click();
    await dialog.getByRole('button', { name: 'Delete anyway' }).click();
    await dialog.waitFor({ state: 'detached' });
    expect(await redis.exists('new:list')).toBe(0);
    await page.context().close();
  });

  it('offers a user only what it may do', async () => {
    await redis.call('ACL', 'SETUSER', 'reader', 'on', '>pass', '~*', '+@read', '+scan', '-@write');
    const page = await open('/', { httpCredentials: { username: 'reader', password: 'pass' } });
    await page.getByRole('link', { name: 'default' }).click();
    await page.getByRole('link', { name: 'reader' }).waitFor();
    await page.goto(`${page.url().split('#')[0]}#/keys?key=user%3A1`);
    await page.getByRole('cell', { name: '1815' }).waitFor();
    const buttons = await page.getByRole('button').filter({ visible: true }).allTextContents();
    expect(buttons).toEqual(['Reload']);
    await page.context().close();
  });

  it('keeps each value of the members in its column', async () => {
    const waiting = redis.duplicate();
    waiting.blpop('never', 0).catch(() => undefined);
    const page = await open('/', { viewport: { width: 1250, height: 800 } });
    await page.getByRole('cell', { name: '1 blocked' }).waitFor();
    const overflowing = `[...document.querySelectorAll('.members th, .members td')]
        .filter((cell) => cell.scrollWidth > cell.clientWidth).map((cell) => cell.textContent)`;
    expect(await page.evaluate(overflowing)).toEqual([]);
    waiting.disconnect();
    await page.context().close();
  });

  it.each([
    ['light', { width: 1440, height: 900 }],
    ['dark', { width: 390, height: 844 }],
  ] as const)('is accessible and fits: %s, %j', async (colorScheme, viewport) => {
    const page = await open('/', { colorScheme, viewport });
    await page.getByRole('row', { name: 'Node 3' }).waitFor();
    expect(await accessibilityFaults(page)).toEqual([]);
    await page.goto(`${page.url().split('#')[0]}#/keys?key=user%3A1`);
    await page.getByRole('cell', { name: '1815' }).waitFor();
    expect(await accessibilityFaults(page)).toEqual([]);
    const overflow = 'document.documentElement.scrollWidth - innerWidth';
    expect(await page.evaluate(overflow)).toBeLessThanOrEqual(0);
    await page.context().close();
  });
});
