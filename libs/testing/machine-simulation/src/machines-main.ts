// The command `nx run machine-simulation:soak`. The README describes its flags.
import { availableParallelism } from 'node:os';
import { setSafetyFlags } from '@kiwi/process-limits';
import { parseOptions } from './soak/options.ts';
import { runSoak, Totals } from './soak/run-soak.ts';

setSafetyFlags();
const options = parseOptions(process.argv.slice(2), new Date(), availableParallelism());
const only = process.argv.filter((argument) => /^--(faults|workloads)=/.test(argument));
const totals = new Totals();
await runSoak(options, (report) => {
  totals.add(report);
  if (report.violation === null) return;
  const flags = [`--seed=${report.seed}`, ...only, '--trace'].join(' ');
  console.log(`seed ${report.seed}: ${report.violation}`);
  console.log(`  replay: npx nx run machine-simulation:soak -- ${flags}`);
});
const { user, system } = process.cpuUsage();
for (const line of totals.lines((user + system) / 1000)) console.log(line);
process.exitCode = totals.violations === 0 ? 0 : 1;
