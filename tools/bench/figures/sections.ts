import { at } from '../../common/lists.ts';
import { grouped } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import type { Result, Row } from '../sustained/results.ts';
import { compared, figureOf, ratioOfCells, withRatio } from './cells.ts';
import { colours, renderChart } from './chart.ts';
import type { Series } from './chart.ts';
import { renderNetwork } from './network.ts';
import { Output } from './output.ts';

/** By the load of `bench -- sustained`: its label, and the phase that counts. */
const loads = {
  set: ['SET', 'all'],
  'set-no-pipeline': ['SET, no pipeline', 'SET'],
  get: ['GET', 'GET'],
  queue: ['LPUSH and RPOP', 'all'],
  'queues-apart': ['6,000 queues', 'RPUSH'],
  mixed: ['Mixed writes', 'writes'],
  limiter: ['Rate limiter', 'calls'],
  bullmq: ['BullMQ jobs, cold', 'all'],
  'bullmq-warm': ['BullMQ jobs, warm', 'jobs'],
} as const;

/** A block of the page. */
export interface Block {
  text: string;
  /** The contents of further files, by path. */
  files?: Record<string, string>;
}

/** Each measures one block. */
export const sections = { speed, network, memory, disk, latency, feeds, shards };

function table(head: string[], rows: string[][]) {
  return { text: renderTable([head, ...rows]) };
}

/** Draws rows that begin with a label, Kiwi's cell and the rival's cell. */
function chartAgainst(rival: Series, caption: string, rows: string[][]) {
  return renderChart({
    title: `Kiwi compared with ${rival[0]}`,
    caption,
    labelWidth: 220,
    series: [['Kiwi', colours.green], rival],
    groups: rows.map(([label = '', own = '', other = '']) => ({
      label,
      values: [own, other].map(figureOf),
    })),
  });
}

async function speed() {
  const output = await Output.of(`sustained --with-kvrocks --loads ${Object.keys(loads).join()}`);
  const { results } = output.runs<{ results: Result[] }>();
  const groups = Object.values(loads).map(([label, phase], i) => {
    const [alone = [], clustered = []] = results
      .slice(2 * i, 2 * i + 2)
      .map(({ rows }) => rows.filter((row) => row.phase.startsWith(phase)));
    return {
      label,
      one: at(alone, 0),
      three: at(clustered, 0),
      redis: at(alone, 1),
      kvrocks: alone[2],
    };
  });
  const rate = (row: Row | undefined) =>
    row === undefined ? '' : grouped(row.medians.rate ?? NaN);
  const rows = groups.map(({ label, one, three, redis, kvrocks }) => [
    label,
    ...[one, three, redis, kvrocks].map(rate),
    ratioOfCells(rate(one), rate(redis)),
    (redis.ratios?.p99Ms ?? NaN).toFixed(2),
  ]);
  const head = [
    'Per second',
    'One node',
    'Three nodes',
    'Redis',
    'Kvrocks',
    'Throughput ratio',
    'p99 ratio',
  ];
  const chart = renderChart({
    title: 'The speed of Kiwi beside Redis and Kvrocks',
    caption: 'Requests per second, with every write synced to disk before its reply',
    series: [
      ['Kiwi', colours.green],
      ['Kiwi, three nodes', colours.lightGreen],
      ['Redis', colours.red],
      ['Kvrocks', colours.blue],
    ],
    groups: groups.map(({ label, one, three, redis, kvrocks }) => ({
      label,
      values: [one, three, redis, kvrocks].map((row) => row?.medians.rate ?? 0),
    })),
  });
  return { ...table(head, rows), files: { 'docs/images/speed.svg': chart } };
}

async function network() {
  return renderNetwork((await Output.of('network')).runs());
}

async function memory() {
  const output = await Output.of(
    'datasets --rows strings,hashes,mixed --only memory,restart --idle-seconds 30',
  );
  const rows = Object.entries({
    strings: '10 million strings of 100 bytes',
    hashes: '500,000 hashes of 10 fields',
    mixed: 'Mixed data',
  }).map(([name, label]) => {
    const own = output.from(`(${name})`);
    return [label, ...['memory beyond', 'restart'].flatMap((start) => compared(own.row(start)))];
  });
  const chart = chartAgainst(
    ['Redis', colours.red],
    'Resident memory in MB (less is better, scaled per row)',
    rows,
  );
  const head = ['Data', 'Memory', 'Redis', 'Restart', 'Redis'];
  return { ...table(head, rows), files: { 'docs/images/memory.svg': chart } };
}

async function disk() {
  const keys = await Output.of('disk --memory 128mb --keys 4000000 --only hot,cold');
  const values = await Output.of('disk --memory 128mb --scale 0.1 --only values,jobs');
  const hot = (name: string) => keys.row(`hot ${name} per second, pipelines`);
  const againstKvrocks = (start: string) => keys.from(start).row('  against Kvrocks');
  const cells: [label: string, cells: string[]][] = [
    ['New keys per second', keys.row('new keys')],
    ['Hot GETs per second', hot('GET')],
    ['Hot SETs per second', hot('SET')],
    ['Cold GET', againstKvrocks('cold GET, p50')],
    ['Cold GETs per second', againstKvrocks('cold GET per second')],
    ['Highest resident memory', keys.row('most memory of the node')],
    ['Cold HGET', values.row('cold HGET')],
    ['Cold ZSCORE', values.row('cold ZSCORE')],
    ['Cold ZRANK', values.row('cold ZRANK')],
    ['Ten cold elements by score', values.row('cold ZRANGE of ten by score')],
    ['Hash fields of 1 kB per second', values.row('elements per second into a hash')],
    ['Jobs scheduled per second', values.row('jobs per second into')],
    ['Jobs taken per second', values.row('jobs per second out')],
  ];
  const rows = cells.map(([label, pair]) => [label, ...compared(pair)]);
  const chart = chartAgainst(
    ['Kvrocks', colours.blue],
    'Throughput with more data than memory (scaled per row)',
    rows.filter(([label, , other]) => label?.endsWith('per second') && other?.includes('Kvrocks')),
  );
  return {
    ...table(['Figure', 'Kiwi', 'Compared with'], rows),
    files: { 'docs/images/disk.svg': chart },
  };
}

async function latency() {
  const latencies = await Output.of('latency --only one,three,redis --rounds 3 --seconds 4');
  const failover = await Output.of('failover --rounds 11');
  const rows = Object.entries({ one: 'One node', three: 'Three nodes', redis: 'Redis' }).map(
    ([name, label]) => [label, ...latencies.row(name).slice(0, 3)],
  );
  const { text } = table(['Milliseconds', 'p50', 'p99', 'p99.9'], rows);
  const pause = `After \`kill -9\` of the leader of three nodes, the next write succeeds in ${failover.find(/median_ms=(\d+)/)} ms (the median of 11 kills).`;
  return { text: `${text}\n${pause}\n` };
}

async function feeds() {
  const output = await Output.of('feeds');
  const across = output.from('Readers of 2 shards');
  const ratio = (part: Output, start: string) => at(part.row(start), 2);
  const both = (start: string) => [output, across].map((part) => ratio(part, start));
  return table(
    ['Figure', 'One node', 'Two shards'],
    [
      ['SET throughput outside a feed, vs. no feed', ratio(output, 'Beside'), ''],
      ['SET throughput into a feed, vs. no feed', ratio(output, 'Into'), ''],
      ['Latency from write to reader, vs. BLPOP', ...both('Write to reader')],
      ['Catch-up throughput, vs. XRANGE', ...both('Pages')],
    ],
  );
}

async function shards() {
  const output = await Output.of('shards --depths 16 --rounds 5 --seconds 1');
  const rows = ['SET', 'GET'].map((name) => {
    const [nodes = '', ...sharded] = output.row(`${name}, 16`).slice(2);
    return [name, nodes, ...sharded.map((cell) => withRatio(cell, ratioOfCells(cell, nodes)))];
  });
  return table(['Per command', 'Four nodes', 'Four shards', 'Forwarded'], rows);
}
