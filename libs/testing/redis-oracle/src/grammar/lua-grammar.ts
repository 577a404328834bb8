import type { Choice } from './choice.ts';

/** Makes the source of a Lua expression. */
type Rule = (pick: Choice) => string;

const pickRule = (pick: Choice, rules: readonly Rule[]): string =>
  (rules[pick.below(rules.length)] as Rule)(pick);

const listOf = (pick: Choice, max: number, rule: Rule): string[] =>
  pick.several(max, () => [rule(pick)]);

const small: Rule = (pick) => String(pick.below(14) - 4);

const whole: Rule = (pick) =>
  pick.chance(0.4)
    ? small(pick)
    : `${pick.of('', '-')}(2^${pick.of('5', '7', '8', '15', '16', '31', '32', '40', '52')} + ${small(pick)})`;

const number: Rule = (pick) =>
  pick.chance(0.5)
    ? whole(pick)
    : pick.of('0.5', '-2.5', '0.1', '1/3', '1e-7', '123456.789', '1e15', '-1e100', '3.4e38');

const text: Rule = (pick) =>
  `'${listOf(pick, 6, () =>
    pick.of(
      ...['', 'a', 'b', 'ab', 'Z', ' ', '1', '42', '0x1f', '.', '-', 'e2', '(', ')', '%', '/', '"'],
      ...['\\0', '\\n', '\\t', '\\\\', '\\127', '\\255', '\\195\\169', 'xyz, xyz; XYZ'],
    ),
  ).join('')}'`;

const patternItem: Rule = (pick) =>
  pick.chance(0.15)
    ? pick.of('()', '%b()', '%f[%w]', '%1', '(', ')', '[', '%')
    : pick.of('.', 'a', 'b', '%a', '%d', '%s', '%W', '%p', '%z', '%.', '[a-y]', '[^%d]', '[]b-]') +
      pick.of('', '', '*', '+', '-', '?');

const pattern: Rule = (pick) => {
  const items = listOf(pick, 3, patternItem).map((item) => (pick.chance(0.3) ? `(${item})` : item));
  return `'${pick.of('', '', '^')}${items.join('')}${pick.of('', '', '$')}'`;
};

/** Nested tables end, because each level is less likely than the last. */
const value: Rule = (pick) =>
  pickRule(pick, [number, number, text, text, () => pick.of('true', 'false', '{}'), table]);

const table: Rule = (pick) => {
  const field: Rule = () => `[${pick.chance(0.8) ? text(pick) : pick.below(9)}] = ${value(pick)}`;
  return `{${listOf(pick, 3, pick.chance(0.6) ? value : field).join(', ')}}`;
};

const layout: Rule = (pick) =>
  `%${pick.of('', '', '-', '0', '+', ' ', '#')}${pick.of('', '3', '12')}${pick.of('', '', '.0', '.3')}`;

const json: Rule = (pick) =>
  `[==[${listOf(pick, 6, () =>
    pick.of(
      ...['[', ']', '{', '}', ',', ':', ' ', '"a"', '"a":', '1', '-0.5e1', 'null', 'true', '1e999'],
      ...['"\\u00e9\\n"', '"\\ud83d\\ude00"', '"\\ud83d"', '"\\x"', '[1,{"b":[]}]', '0x10', 'nul'],
    ),
  ).join('')} ]==]`;

const packing: Rule = (pick) =>
  pick.of('<', '>', '>!4') + pick.of('b', 'B', 'h', 'H', 'i', 'I', 'l', 'i3', 'I2', 'f', 'd', 'xh');

const calls: readonly Rule[] = [
  value,
  (pick) => `tostring(${number(pick)}), ${number(pick)} .. ${text(pick)}`,
  (pick) => `tostring(tonumber(${text(pick)}${pick.of('', '', ', 16', ', 36', ', 2')}))`,
  (pick) => `tostring((${whole(pick)}) ${pick.of('+', '*', '-', '<', '==')} (${value(pick)}))`,
  (pick) => `tostring(math.${pick.of('floor', 'ceil', 'abs', 'modf', 'frexp')}(${number(pick)}))`,
  (pick) => `string.format('${layout(pick)}${pick.of(...'dixXo')}', ${whole(pick)})`,
  (pick) => `string.format('${layout(pick)}${pick.of(...'eEfgG')}', ${number(pick)})`,
  (pick) => `string.format('${pick.of('%s', '%q', '%8s', '%-8.3s')}', ${text(pick)})`,
  (pick) => `string.format('%s|${pick.of('%c', '%3c', '%-3c')}', ('-\\0'):rep(50), ${small(pick)})`,
  (pick) => `string.${pick.of('sub', 'byte')}(${text(pick)}, ${small(pick)}, ${small(pick)})`,
  (pick) => `string.${pick.of('upper', 'reverse', 'len', 'rep')}(${text(pick)}, ${small(pick)})`,
  (pick) => `string.${pick.of('find', 'match')}(${text(pick)}, ${pattern(pick)}, ${small(pick)})`,
  (pick) =>
    `string.gsub(${text(pick)}, ${pattern(pick)}, ${pick.of("'<%0>'", "'%1%%'", "'%2'", '{a = 1}', 'string.upper')})`,
  (pick) => `string.gmatch(${text(pick)}, ${pattern(pick)})()`,
  (pick) => `table.concat(${table(pick)}, ${text(pick)})`,
  (pick) => `edit(${table(pick)}, table.${pick.of('remove', 'insert')}, ${small(pick)}, 'new')`,
  (pick) => `edit({${listOf(pick, 8, pick.chance(0.5) ? whole : value).join(', ')}}, table.sort)`,
  (pick) => `keys(${table(pick)})`,
  (pick) => `cjson.encode(${value(pick)})`,
  (pick) => `cjson.encode(cjson.decode(${json(pick)}))`,
  (pick) => `cjson.decode(cjson.encode(${table(pick)}))`,
  (pick) => `cmsgpack.pack(${listOf(pick, 3, value).join(', ')})`,
  (pick) => `cmsgpack.unpack(string.sub(cmsgpack.pack(${value(pick)}), 1, ${pick.of('-1', '-2')}))`,
  (pick) => `struct.pack('${packing(pick)}', ${whole(pick)})`,
  (pick) => `tostring(struct.unpack('${packing(pick).replace(/[fd]$/, 'h')}', ${text(pick)}))`,
  (pick) =>
    `bit.${pick.of('band', 'bor', 'bxor', 'lshift', 'rshift', 'arshift', 'rol', 'ror')}(${whole(pick)}, ${whole(pick)})`,
  (pick) => `bit.${pick.of('tobit', 'bnot', 'bswap', 'tohex')}(${whole(pick)})`,
  (pick) => `redis.sha1hex(${text(pick)})`,
  (pick) => `redis.${pick.of('call', 'pcall')}('echo', ${pickRule(pick, [whole, text])})`,
];

const helpers = [
  'local function edit(t, change, ...) change(t, ...) return t end',
  'local function keys(t) local r = {} for k in pairs(t) do r[#r + 1] = k end return r end',
].join(' ');

/** The body of a script that uses Lua's libraries and those of Redis. It reads no data. */
export function randomLuaBody(pick: Choice): string {
  const results = `{${pickRule(pick, calls)}}`;
  const caught = `{pcall(function() return ${results} end)}`;
  return `redis.setresp(${pick.of('2', '3')}) ${helpers} return ${pick.chance(0.5) ? results : caught}`;
}
