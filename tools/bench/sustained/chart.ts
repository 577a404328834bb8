import type { Environment } from '../common/environment.ts';
import { grouped } from '../common/program.ts';
import type { Result, Row } from './results.ts';

interface Page {
  results: Result[];
  environment: Environment;
  options: { rounds: number; clients: number; scale: number };
}

const barHeight = 22;
const labelWidth = 320;
const chartWidth = 560;

/** Renders the rates as a page without scripts, with a bar for each phase and server. */
export function renderChart({ results, environment, options }: Page) {
  const charts = results
    .filter(({ rows }) => rows[0]?.medians.rate !== undefined)
    .map(renderResult);
  const { cpu, cores, node, commit, date } = environment;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Kiwi bench, ${escape(date)}</title>
<style>body { font: 14px sans-serif; margin: 2em; } svg { display: block; } text { font: 13px sans-serif; }</style>
<h1>Requests per second</h1>
<p>Rounds: ${options.rounds}, clients: ${options.clients}, scale: ${options.scale}.
${escape(`${cores} x ${cpu}, Node.js ${node}, commit ${commit ?? 'unknown'}, ${date}`)}</p>
${charts.join('\n')}
</html>
`;
}

function renderResult({ title, rows }: Result) {
  const largest = Math.max(...rows.map(({ medians }) => medians.rate ?? 0));
  return `<h2>${escape(title)}</h2>
<svg width="${labelWidth + chartWidth + 200}" height="${rows.length * barHeight}">
${rows.map((row, i) => renderBar(row, i * barHeight, largest)).join('\n')}
</svg>`;
}

function renderBar({ phase, server, medians, ratios }: Row, y: number, largest: number) {
  const { rate = 0 } = medians;
  const width = Math.max(1, Math.round((rate / largest) * chartWidth));
  return `<text x="0" y="${y + 15}">${escape(`${phase}: ${server}`)}</text>
<rect x="${labelWidth}" y="${y + 3}" width="${width}" height="${barHeight - 6}" fill="${ratios === null ? '#2f7d4f' : '#8a8f98'}"/>
<text x="${labelWidth + width + 8}" y="${y + 15}">${grouped(rate)}/s</text>`;
}

function escape(text: string) {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
