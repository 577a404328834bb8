import { beforeEach, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { LoggedParameters } from '@kiwi/state-machine';
import { ConfiguredValues } from './configured-values.ts';
import { configuredSettings, parameterRules } from './settings.ts';

let log: LoggedParameters;
let records: Map<number, string>;

beforeEach(() => {
  log = new LoggedParameters();
  records = new Map();
});

const set = (value: string) => log.change({ name: 'timeout', value });
const logged = () => log.list.find(({ name }) => name === 'timeout')?.value ?? null;

function start(node: number, text: string, ...argv: string[]): ConfiguredValues {
  const configuration = parseConfig({
    file: { name: 'f.conf', text },
    env: {},
    argv,
    parameterRules,
  });
  const record = {
    read: () => records.get(node) ?? '',
    write: (to: string) => void records.set(node, to),
  };
  const values = new ConfiguredValues(configuredSettings(configuration), record, silentLogger);
  for (const change of values.changesTo(log.list)) log.change(change);
  if (values.hasEdits) values.settle(log.list);
  return values;
}

function setAndRewrite(values: ConfiguredValues, timeoutS: number): void {
  set(String(timeoutS));
  values.rewritten(['timeout'], { ...values.settings, timeoutS });
}

it('a new node and an unchanged one leave CONFIG SET alone', () => {
  set('9');
  for (const node of [1, 1, 2]) start(node, 'timeout 5');
  expect(logged()).toBe('9');
});

it('a removed line returns all nodes to their configuration', () => {
  start(1, 'timeout 5');
  set('9');
  start(1, 'port 7000');
  expect(logged()).toBeNull();
});

it('a CONFIG SET in the middle of a rolling restart stays', () => {
  for (const node of [1, 2]) start(node, 'timeout 5');
  start(1, 'timeout 6');
  set('9');
  start(2, 'timeout 6');
  expect(logged()).toBe('9');
});

it('an edit wins each time that it undoes a rewritten value', () => {
  let values = start(1, 'timeout 0');
  for (let round = 0; round < 3; round++) {
    setAndRewrite(values, 9);
    values = start(1, 'timeout 0');
    expect(logged()).toBe('0');
  }
});

it('a flag that overrides the rewritten file is no edit', () => {
  setAndRewrite(start(1, 'port 7000', '--timeout=5'), 9);
  start(1, 'timeout 9', '--timeout=5');
  expect(logged()).toBe('9');
});

it('refuses to start with a record that it cannot read, because that may hide an edit', () => {
  const settings = configuredSettings(parseConfig({ env: {}, argv: [], parameterRules }));
  const read = () => {
    throw Object.assign(new Error('i/o error'), { code: 'EIO' });
  };
  const record = { read, write: () => undefined };
  expect(() => new ConfiguredValues(settings, record, silentLogger)).toThrow('i/o error');
});
