// Calls every function of Lua's libraries with extreme arguments. It fails if a call throws, or
// exceeds the limit of time or memory: node libs/data/scripting/fuzz/run.mjs [CALLS] [SEED]
import { NullReply } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { ScriptVm } from '../dist/index.js';
import { extremeCalls, functionNames, plainCall } from '../dist/testing/extreme-calls.js';

const [count = 1_000_000, seed = 1] = process.argv.slice(2).map(Number);
const budget = 50_000;
/** One call in 200 gets a budget that is enough for its largest arguments. */
const largeBudget = 10_000_000;
const cpuMsMax = 1000;
const memoryMiBMax = 1024;

const cpuMs = () => (({ user, system }) => (user + system) / 1000)(process.cpuUsage());
const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
const names = functionNames(vm);
const calls = extremeCalls(names, seed);
const slowest = [];
let failures = 0;
for (let i = 0; i < count; i++) {
  const source = calls.next().value;
  const call = source
    .match(/f = (\S+)\n.*pcall\(f, (.*)\)}/)
    .slice(1)
    .join(' with ');
  const before = cpuMs();
  try {
    const settings = { ...plainCall, budget: i % 200 === 0 ? largeBudget : budget };
    vm.run(vm.compile(source, 5), settings, new NullReply());
    if (cpuMs() - before > cpuMsMax) throw new Error('it took too long');
  } catch (error) {
    failures++;
    console.log(`FAILED ${call}: ${error.message}`);
  }
  const ms = cpuMs() - before;
  if (slowest.length < 5 || ms > slowest.at(-1).ms) {
    slowest.push({ ms, call });
    slowest.sort((a, b) => b.ms - a.ms).splice(5);
  }
}
const memoryMiB = Math.round(process.resourceUsage().maxRSS / 1024);
console.log(`${count} calls of ${names.length} functions, ${failures} failures`);
console.log(`${Math.round(cpuMs() / 1000)} s of CPU time, at most ${memoryMiB} MiB. The slowest:`);
for (const { ms, call } of slowest) console.log(`${Math.round(ms)} ms: ${call}`);
process.exitCode = failures === 0 && memoryMiB <= memoryMiBMax ? 0 : 1;
