import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { capacityOf, consumers, recentLogBytes } from '@kiwi/memory';
import { memoryCapacity } from '@kiwi/process-limits';
import { suitableHeapBytes } from '@kiwi/process-limits/engine-flags';
import { KiwiStateMachine, logFeatures } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';

const mebibyte = 2 ** 20;
const machines = { '512 MiB': 512 * mebibyte, '2 GiB': 2 ** 31, '16 GiB': 2 ** 34 };
/** The most that a node counts for the program, and its recent log. */
const baseBytes = 36 * mebibyte + recentLogBytes;

interface Kind {
  readonly name: string;
  /** How many items are measured. */
  readonly sample: number;
  /** Adds an item with this name of 16 bytes. */
  readonly command: (name: string, i: number) => string[];
}

const text = (length: number) => 'x'.repeat(length);
const fields = Array.from({ length: 10 }, (_, i) => [`field${i}`, text(10)] as const);
const json = JSON.stringify(Object.fromEntries(fields));
const kind = (name: string, command: Kind['command'], sample = 5_000) => ({
  name,
  command,
  sample,
});

const kinds: readonly Kind[] = [
  kind('Strings of 100 bytes', (key) => ['SET', key, text(100)]),
  kind('The same with a TTL', (key) => ['SET', key, text(100), 'EX', '3600']),
  kind('Strings of 1,000 bytes', (key) => ['SET', key, text(1_000)]),
  kind('Strings of 200 kB', (key) => ['SET', key, text(200_000)], 20),
  kind('Hashes of 10 short fields', (key) => ['HSET', key, ...fields.flat()]),
  kind('JSON documents of 10 short fields', (key) => ['JSON.SET', key, '$', json], 2_000),
  kind('Fields of a large hash, with values of 100 bytes', (name) => [
    'HSET',
    'k',
    name,
    text(100),
  ]),
  kind('Members of a large set', (name) => ['SADD', 'k', name]),
  kind('Members of a large sorted set', (name, i) => ['ZADD', 'k', String(i), name]),
  kind('Elements of 100 bytes in a long list', () => ['RPUSH', 'k', text(100)]),
  kind('Entries of 100 bytes in a stream', () => ['XADD', 'k', '*', 'data', text(100)]),
];

/** What one more item takes. The first sample and a shared hash tag keep fixed costs out. */
function costOf({ sample, command }: Kind) {
  const keyspace = new Keyspace();
  const machine = new KiwiStateMachine({ keyspace, commands: new CommandTable(dataCommands) });
  machine.features.enable(logFeatures.filter((feature) => feature !== 'sizeLimits'));
  const addSample = (index: number) => {
    const commands = Array.from({ length: sample }, (_, offset) => {
      const i = index * sample + offset;
      return { db: 0, args: command(`{k}${String(i).padStart(13, '0')}`, i) };
    });
    const data = batchEntry(commands, { node: 1, incarnation: 1, sequence: index }, 1.8e12, index);
    machine.apply([{ index, term: 1, kind: 'command', data }]);
    return { total: keyspace.memoryBytes / sample, heap: keyspace.heapBytes / sample };
  };
  const first = addSample(1);
  const second = addSample(2);
  return { bytes: second.total - first.total, heapBytes: Math.max(0, second.heap - first.heap) };
}

const sizes = Object.values(machines);
const capacities = sizes.map((memoryBytes) => ({
  ...memoryCapacity({ memoryBytes, heapLimitBytes: suitableHeapBytes(memoryBytes) }),
  memoryBytes,
}));

const grouped = (value: number) => value.toLocaleString('en-US');
const inMebibytes = (bytes: number) => `${grouped(Math.round(bytes / mebibyte))} MiB`;

/** Rounds down to two digits. */
function count(value: number): string {
  const step = 10 ** (Math.floor(Math.log10(value)) - 1);
  const rounded = Math.floor(value / step) * step;
  return rounded < 1e6 ? grouped(rounded) : `${rounded / 1e6} million`;
}

function dataRow(one: Kind): string[] {
  const { bytes, heapBytes } = costOf(one);
  const cells = capacities.map((capacity) => {
    const items = Math.min(
      (capacity.totalBytes - baseBytes) / bytes,
      capacity.heapBytes / heapBytes,
    );
    return `${count(items)} (${Math.round((100 * items * bytes) / capacity.memoryBytes)} %)`;
  });
  return [one.name, grouped(Math.round(bytes)), heapBytes > bytes / 2 ? 'yes' : 'no', ...cells];
}

function consumerRows(): string[][] {
  return Object.values(consumers).map(({ description, isOnHeap, share, bytesMax = Infinity }) => {
    const limit = isOnHeap === true ? 'the heap limit' : 'the memory limit';
    const most = bytesMax < Infinity ? `, up to ${inMebibytes(bytesMax)}` : '';
    return [description, share === undefined ? '-' : `1/${1 / share} of ${limit}${most}`];
  });
}

/** The generated tables about memory, by name. The first row of each is its head. */
export function sizingTables(): Record<string, string[][]> {
  const names = Object.keys(machines);
  return {
    data: [['Data', 'Bytes each', 'On the heap', ...names], ...kinds.map(dataRow)],
    limits: [
      ['Memory of the machine', ...names],
      ['Memory limit', ...capacities.map(({ totalBytes }) => inMebibytes(totalBytes))],
      ['Heap limit', ...capacities.map(({ heapBytes }) => inMebibytes(heapBytes))],
      ...[2, 4, 8].map((shards) => [
        `Memory limit of ${shards} shards together`,
        ...sizes.map((bytes) => inMebibytes(capacityOf(bytes, shards))),
      ]),
    ],
    consumers: [['Consumer', 'Largest share'], ...consumerRows()],
  };
}
