import { describe, expect, it } from '@jest/globals';
import {
  helpText,
  parseConfig,
  printConfiguration,
  sampleConfiguration,
  settingsReference,
} from '../index.ts';
import { environmentNameOf, flagNamesOf } from '../schema/names.ts';
import { sections, settings } from '../schema/settings.ts';

describe('The schema', () => {
  it('has every setting once, in a known section, with defaults that are allowed', () => {
    const paths = settings.map(({ path }) => path);
    expect(new Set(paths).size).toBe(paths.length);
    expect(new Set(settings.map(({ section }) => section))).toEqual(new Set(Object.keys(sections)));
    const text = sampleConfiguration().replaceAll(/^#(?! )/gm, '');
    expect(() => parseConfig({ file: { name: 'sample', text }, env: {}, argv: [] })).not.toThrow();
  });

  it('has a unit for every number whose key names one', () => {
    for (const setting of settings) {
      if (setting.type !== 'integer') continue;
      const [, named] = /(bytes|_ms|_s|_minutes)(?:_|$)/.exec(setting.key) ?? [];
      expect([setting.key, setting.unit]).toEqual([setting.key, named?.replace('_', '')]);
    }
  });

  it('is complete: every setting is part of the configuration', () => {
    const configuration = parseConfig({ env: {}, argv: [] });
    for (const setting of settings) {
      const property = setting.key.replaceAll(/_(\w)/g, (_, letter: string) =>
        letter.toUpperCase(),
      );
      // The configuration has worked out the automatic ports. A standalone node needs none.
      const isAutomatic = ['clusterPort', 'replicaPort'].includes(property);
      const value = setting.default === 'unlimited' ? null : setting.default;
      // Nor does it show a cluster.
      const ofStandalone = property === 'clusterDiscovery' ? false : value;
      const expected = isAutomatic ? { port: 0, isAutomatic } : ofStandalone;
      expect(configuration[setting.section]).toHaveProperty(property, expected);
    }
  });
});

describe('The sample file', () => {
  it('explains every key and has no effect as long as it is unchanged', () => {
    const text = sampleConfiguration();
    const plain = parseConfig({ env: {}, argv: [] });
    const sampled = parseConfig({ file: { name: 'sample', text }, env: {}, argv: [] });
    expect(sampled).toEqual({ ...plain, file: 'sample' });
    for (const setting of settings) expect(text).toContain(`\n#${setting.key} = `);
    expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(100);
  });

  it('contains the defaults after the comment signs', () => {
    const text = sampleConfiguration().replaceAll(/^#(?! )/gm, '');
    const { settings: sampled } = parseConfig({ file: { name: 'x', text }, env: {}, argv: [] });
    expect(Object.fromEntries(sampled.map(({ path, value }) => [path, value]))).toEqual(
      Object.fromEntries(settings.map((setting) => [setting.path, setting.default])),
    );
    expect(sampled.filter(({ origin }) => origin.kind !== 'file')).toEqual([]);
  });
});

describe('The printed configuration', () => {
  const argv = ['--port=1234', '--server-requirepass=sesame'];
  const text = printConfiguration(parseConfig({ env: { KIWI_LOG_LEVEL: 'debug' }, argv }));

  it('shows values with their origins and hides secrets', () => {
    expect(text).toMatch(/^port = 1234 +# --port$/m);
    expect(text).toMatch(/^level = "debug" +# KIWI_LOG_LEVEL$/m);
    expect(text).toMatch(/^requirepass = "\*\*\*" +# --server-requirepass$/m);
    expect(text).toMatch(/^heartbeat_interval_ms = 100 +# default$/m);
    expect(text).not.toContain('sesame');
  });

  it('is itself a configuration file', () => {
    const again = parseConfig({ file: { name: 'printed', text }, env: {}, argv: [] });
    expect(again.server.port).toBe(1234);
    expect(again.settings).toHaveLength(settings.length);
  });
});

describe('The help text and the reference', () => {
  it('name every setting by all its names', () => {
    const help = helpText();
    const reference = settingsReference();
    for (const name of settings.flatMap(flagNamesOf)) {
      expect(help).toMatch(new RegExp(`--${name}[, [=]`));
      expect(reference).toContain(`\`--${name}\``);
      expect(reference).toContain(`\`${environmentNameOf(name)}\``);
    }
    for (const flag of [
      'config',
      'help',
      'version',
      'print-config',
      'sample-config',
      'check-config',
    ]) {
      expect(help).toContain(`  --${flag}`);
    }
  });

  it('fits a terminal', () => {
    const widths = helpText()
      .split('\n')
      .map((line) => line.length);
    expect(Math.max(...widths)).toBeLessThanOrEqual(100);
  });
});
