/** The unit of a numeric setting. */
export type Unit = 'bytes' | 'ms' | 's' | 'minutes';

const kibi = 1024;
/** The suffixes of Redis (`1k` = 1000, `1kb` = 1024) and of Kubernetes. */
const sizes: Readonly<Record<string, number>> = {
  b: 1,
  k: 1e3,
  m: 1e6,
  g: 1e9,
  kb: kibi,
  mb: kibi ** 2,
  gb: kibi ** 3,
  tb: kibi ** 4,
  ki: kibi,
  mi: kibi ** 2,
  gi: kibi ** 3,
  kib: kibi,
  mib: kibi ** 2,
  gib: kibi ** 3,
};

/** The milliseconds of each suffix. */
const durations: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  sec: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

const millisecondsPer = { ms: 1, s: 1_000, minutes: 60_000 } as const;

const amountSyntax = /^[+-]?(?:0x[\da-f]+|0o[0-7]+|0b[01]+|\d+(?:\.\d+)?(?:e[+-]?\d+)?)$/i;

/**
 * Parses an integer, with a suffix if the setting has a unit: `2gb`, `1.5gb`, `5s`. Without a
 * suffix, the number is in that unit. Digits may be grouped as in TOML (`1_000`). Returns null for
 * anything else, and for values that are not a whole number of the unit.
 */
export function parseQuantity(text: string, unit?: Unit): number | null {
  const plain = parseAmount(text);
  if (plain !== null || unit === undefined) return whole(plain);
  const [, digits = '', suffix = ''] = /^([\d._]+) ?([a-z]+)$/i.exec(text) ?? [];
  const amount = parseAmount(digits);
  const factors = unit === 'bytes' ? sizes : durations;
  const factor = new Map(Object.entries(factors)).get(suffix.toLowerCase());
  if (amount === null || factor === undefined) return null;
  return whole((amount * factor) / (unit === 'bytes' ? 1 : millisecondsPer[unit]));
}

function parseAmount(text: string): number | null {
  const digits = text.replaceAll(/(?<=\w)_(?=\w)/g, '');
  return amountSyntax.test(digits) ? Number(digits) : null;
}

function whole(value: number | null): number | null {
  return Number.isSafeInteger(value) ? value : null;
}

/**
 * `1gb` for 1073741824 bytes, `5s` for 5000 ms: uses the largest suffix that leaves a whole number.
 */
export function formatQuantity(value: number, unit?: Unit): string {
  if (unit === undefined || value === 0) return String(value);
  const names = unit === 'bytes' ? ['tb', 'gb', 'mb', 'kb'] : ['d', 'h', 'min', 's', 'ms'];
  const factors = unit === 'bytes' ? sizes : durations;
  const count = unit === 'bytes' ? value : value * millisecondsPer[unit];
  const name = names.find((one) => count % (factors[one] ?? 1) === 0);
  return name === undefined ? String(value) : `${count / (factors[name] ?? 1)}${name}`;
}
