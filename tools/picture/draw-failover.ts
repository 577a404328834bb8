import { grouped } from '../bench/common/program.ts';
import type { Failover } from './record-failover.ts';

/** Gives the horizontal position of a time. */
type Scale = (ms: number) => number;

const width = 720;
const height = 270;
const left = 92;
const right = 700;
const lanes = { top: 58, step: 24, height: 19 };
const plot = { top: 140, bottom: 212 };
const colours = { text: '#1f2328', faint: '#59636e', leader: '#2f7d4f', kill: '#cf222e' };

/**
 * Renders the role of each node and the client's count on one time axis. The picture has its own
 * background, so that it is legible on light and dark pages.
 */
export function drawFailover(failover: Failover) {
  const { span, counter } = failover;
  const x: Scale = (ms) =>
    round(left + ((ms - span.from) / (span.to - span.from)) * (right - left));
  const title = 'The leader dies while a client counts';
  const result = `${grouped(counter)} INCRs acknowledged, the counter is ${grouped(counter)}, and the client saw no error.`;
  const shapes = [
    `<title>${title}. ${result}</title>`,
    `<rect x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8" fill="#fff" stroke="#d1d9e0"/>`,
    text(20, 26, title, 'font-size="15" font-weight="bold"'),
    ...[1, 2, 3].flatMap((id) => drawNode(id, failover, x)),
    ...drawCount(failover, x),
    ...drawAxis(span, x),
    `<path d="M${x(0)} 52V${plot.bottom}" stroke="${colours.kill}" stroke-width="1.5"/>`,
    text(x(0), 48, 'kill -9', `text-anchor="middle" font-weight="bold" fill="${colours.kill}"`),
    text(20, height - 14, result, 'font-weight="bold"'),
  ];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" font-family="sans-serif" font-size="13" fill="${colours.text}">
${shapes.join('\n')}
</svg>
`;
}

function drawNode(id: number, { killed, elected, span }: Failover, x: Scale) {
  const y = lanes.top + (id - 1) * lanes.step;
  const phase = (from: number, to: number, role: string, fill: string, ink: string) => [
    `<rect x="${x(from)}" y="${y}" width="${round(x(to) - x(from))}" height="${lanes.height}" fill="${fill}"/>`,
    text(x(from) + 8, y + 14, role, `fill="${ink}"`),
  ];
  const leads = (from: number, to: number) => phase(from, to, 'leader', colours.leader, '#fff');
  const follows = (from: number, to: number) =>
    phase(from, to, 'follower', '#e1e6eb', colours.text);
  const name = text(20, y + 14, `Node ${id}`);
  if (id === killed) {
    return [name, ...leads(span.from, 0), ...phase(0, span.to, 'dead', '#ffebe9', colours.kill)];
  }
  if (id !== elected.id) return [name, ...follows(span.from, span.to)];
  return [name, ...follows(span.from, elected.at), ...leads(elected.at, span.to)];
}

function drawCount({ replies, gap, span, clientNode }: Failover, x: Scale) {
  const shown = replies.filter((at) => at >= span.from);
  const y = (count: number) =>
    round(plot.bottom - (count / shown.length) * (plot.bottom - plot.top));
  const steps = shown.map((at, i) => `H${x(at)}V${y(i + 1)}`).join('');
  const middle = (plot.top + plot.bottom) / 2;
  return [
    text(20, middle - 10, 'Replies'),
    text(20, middle + 6, 'through'),
    text(20, middle + 22, `node ${clientNode}`),
    `<rect x="${x(gap.from)}" y="${plot.top}" width="${round(x(gap.to) - x(gap.from))}" height="${plot.bottom - plot.top}" fill="#fff1c2"/>`,
    `<path d="M${left} ${plot.bottom}${steps}" fill="none" stroke="#0969da" stroke-width="2"/>`,
    text(x(gap.to) + 6, plot.bottom - 6, `a pause of ${Math.round(gap.to - gap.from)} ms`),
  ];
}

function drawAxis(span: Failover['span'], x: Scale) {
  const step = 50 * Math.ceil((span.to - span.from) / 500);
  const ticks = [];
  for (let ms = Math.ceil(span.from / step) * step; x(ms) < right - 10; ms += step) {
    const style = `text-anchor="middle" font-size="11" fill="${colours.faint}"`;
    ticks.push(text(x(ms), plot.bottom + 16, `${ms} ms`, style));
  }
  return [`<path d="M${left} ${plot.bottom}H${right}" stroke="${colours.faint}"/>`, ...ticks];
}

function text(x: number, y: number, content: string, attributes = '') {
  return `<text ${`x="${round(x)}" y="${y}" ${attributes}`.trim()}>${content}</text>`;
}

function round(value: number) {
  return Math.round(value * 10) / 10;
}
