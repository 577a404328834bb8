import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';
import { needs } from '@kiwi/test-needs';
import { accessibilityFaults, launchBrowser, watchFaults } from './browser.ts';

const testMs = 180_000;

needs(describe, 'chromium')(
  'the tree, deletion and command line of the console, with shards',
  () => {
    let cluster: KiwiCluster;
    let browser: Browser;
    let redis: Redis;
    let page: Page;
    let faults: readonly string[] = [];
    beforeAll(async () => {
      const flags = ['--shards=2', '--server-cross-slot=refuse'];
      [cluster, browser] = await Promise.all([KiwiCluster.start(1, flags), launchBrowser()]);
      redis = new Redis(cluster.node(0).port);
      await redis.call('ACL', 'SETUSER', 'reader', 'on', '>pass', '~a:*', '+@read', '(~b:*)');
      await redis.call('ACL', 'SETUSER', 'tenant', 'on', '>pass', '~a:*', '%R~b:*', '+@all');
    });
    afterEach(async () => {
      await page.context().close();
      await redis.flushall();
      expect(faults).toEqual([]);
    });
    afterAll(async () => {
      redis.disconnect();
      await browser.close();
      await cluster.destroy();
    });

    async function open(hash: string, user?: string): Promise<void> {
      const context = await browser.newContext({ viewport: { width: 390, height: 844 } });
      if (user)
        await context.setExtraHTTPHeaders({ authorization: `Basic ${btoa(`${user}:pass`)}` });
      context.setDefaultTimeout(testMs / 3);
      page = await context.newPage();
      faults = watchFaults(page);
      await page.goto(`http://127.0.0.1:${cluster.node(0).port}/#/${hash}`);
    }

    const fill = (prefix: string, length: number) =>
      redis.pipeline(Array.from({ length }, (_, i) => ['set', `${prefix}${i}`, 'x'])).exec();
    const see = (text: string | RegExp) => page.getByText(text).first().waitFor();
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const prefix = (hasText: string | RegExp) => page.locator('summary', { hasText });
    const field = () => page.getByRole('textbox');

    async function enter(line: string, expected: string | RegExp): Promise<void> {
      await field().fill(line);
      await field().press('Enter');
      await see(expected);
    }

    async function expectAccessible(): Promise<void> {
      expect(await accessibilityFaults(page)).toEqual([]);
      const overflow = 'document.documentElement.scrollWidth - innerWidth';
      expect(await page.evaluate(overflow)).toBeLessThanOrEqual(0);
    }

    it('counts prefixes in steps, and opens odd ones from the keyboard', async () => {
      await fill('user:', 13_000);
      const odd = Buffer.from('[\xff*:<img src=x>:leaf', 'latin1');
      await redis.hset(odd, 'found', 'the odd one');
      await open('keys');
      await page.getByRole('combobox', { name: 'Layout' }).selectOption('tree');
      await button('Scan all').waitFor();
      await prefix(/^user:≥ 10,\d+ keys/).waitFor();
      await button('Scan all').press('Enter');
      await prefix('user:13,000 keys').waitFor();
      await prefix(`[\\xff*:1 key · ${await redis.memory('USAGE', odd)}`).press('Enter');
      await prefix('<img src=x>:1 key').press('Enter');
      const leaf = page.getByRole('link', { name: /^leaf/ });
      await leaf.waitFor();
      await expectAccessible();
      await leaf.press('Enter');
      await see('the odd one');
      await button('All keys').press('Enter');
      await page.getByRole('link', { name: /^List .*img/ }).press('Enter');
      await page.getByRole('link', { name: '[\\xff*:<img src=x>:leaf' }).waitFor();
    });

    it('deletes only the previewed pattern and type, and stops with an exact count', async () => {
      await Promise.all([fill('a:', 3_000), fill('b:', 5), redis.sadd('a:set', 'x')]);
      await open('keys?search=b:*&type=string');
      await button('Delete by pattern').press('Enter');
      await see('Found 5 keys:');
      await expectAccessible();
      await field().fill('a:*');
      expect(await button('Delete all matches').isDisabled()).toBe(true);
      await enter('a:*', 'Found 3,000 keys');
      expect(await redis.dbsize()).toBe(3_006);

      await page.route('**/commands', async (route) => {
        if (route.request().postData()?.includes('"DEL"')) await page.keyboard.press('Escape');
        await route.continue();
      });
      await button('Delete all matches').press('Enter');
      await see('Matching keys may remain.');
      await page.unrouteAll({ behavior: 'wait' });
      const left = (await redis.dbsize()) - 6;
      await see(`Stopped after deleting ${(3_000 - left).toLocaleString('en')} keys.`);
      await enter('a:*', `Found ${left.toLocaleString('en')} keys`);
      await button('Delete all matches').press('Enter');
      await see(`Deleted ${left.toLocaleString('en')} keys.`);
      expect(await redis.dbsize()).toBe(6);
    });

    it('keeps to the permissions of the user', async () => {
      // Both users see the names below `b:`, but not those below `hidden:`.
      await Promise.all([fill('a:', 3), fill('b:', 2), fill('hidden:', 4)]);
      await open('keys?view=tree', 'reader');
      await see('5 keys · ≥');
      await prefix(/^b:2 keys$/).waitFor();
      expect(await button('Delete by pattern').count()).toBe(0);
      await page.getByRole('link', { name: 'Commands' }).press('Enter');
      await see('There are no hints or completions.');
      await enter('DEL a:0', '(error) NOPERM');
      await enter('GET a:0', '"x"');
      expect(faults).toEqual([]);
      await page.context().close();

      await open('keys', 'tenant');
      await button('Delete by pattern').press('Enter');
      await enter('*', 'Found 5 keys');
      await button('Delete all matches').press('Enter');
      await see('Deleted 3 keys. Skipped 2 keys that you may not delete.');
      expect(await redis.dbsize()).toBe(6);
    });

    it('completes, runs, confirms and recalls commands', async () => {
      await open('commands');
      const { keyboard } = page;
      await field().fill('xgr');
      await button('XGROUP').waitFor();
      for (const key of ['Tab', 'c', 'Tab']) await keyboard.press(key);
      expect(await field().inputValue()).toBe('XGROUP CREATE');
      for (const key of ['Tab', 'Tab', 'Enter']) await keyboard.press(key);
      expect(await field().inputValue()).toBe('XGROUP CREATECONSUMER ');
      await field().fill('zadd k i');
      await see('ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member [score member ...]');
      await button('INCR').waitFor();
      await expectAccessible();

      await enter('ECHO "open', 'Close each quote');
      await enter('ECHO "\\x3cb>ä"', '"<b>ä"');
      await enter('SUBSCRIBE news', 'needs a lasting connection');
      await enter('CLIENT GETNAME', '"kiwi-command-line"');
      await page.context().grantPermissions(['clipboard-write']);
      await page.evaluate("navigator.clipboard.writeText('DEL a\\nGET b')");
      await keyboard.press('ControlOrMeta+V');
      await see('Paste one line at a time.');
      expect(await field().inputValue()).toBe('');
      await enter('SELECT 2', 'db 2>');
      await enter('INCRBY n 7', '(integer) 7');
      expect(await redis.exists('n')).toBe(0);
      await enter('flushall', 'all keys of all databases');
      // The focus begins on Cancel, so a second Enter does no harm.
      await keyboard.press('Enter');
      await enter('GET n', '"7"');
      await enter('flushdb', 'all keys of database 2');
      await button('Run').press('Enter');
      await see(/flushdbOK/);
      await enter('GET n', '(nil)');

      await enter('AUTH ada hunter2', 'AUTH (redacted)');
      const kept = await page.evaluate(
        'JSON.stringify(sessionStorage) + document.body.textContent',
      );
      expect(kept).not.toContain('hunter2');
      await page.reload();
      await field().fill('draft');
      await keyboard.press('ArrowUp');
      expect(await field().inputValue()).toBe('GET n');
      await keyboard.press('ArrowDown');
      expect(await field().inputValue()).toBe('draft');

      await page.route('**/commands', (route) => route.abort());
      await enter('INCR n', 'The command may have run.');
    });
  },
);
