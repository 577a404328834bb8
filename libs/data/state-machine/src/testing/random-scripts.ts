/**
 * Statements that fill the table `r`. Their results would differ between nodes if they depended on
 * anything but the log: addresses, the order of tables and sets, memory, time, or chance.
 */
const statements = [
  'r[#r+1] = tostring({})',
  'for k, v in pairs({a = 1, b = 2, [r] = 3, [1.5] = 4, c = {}}) do r[#r+1] = tostring(k) .. tostring(v) end',
  'r[#r+1] = math.random(1000000) r[#r+1] = tostring(math.random())',
  "r[#r+1] = collectgarbage('count') collectgarbage() r[#r+1] = collectgarbage('count')",
  "local weak = setmetatable({}, {__mode = 'k'}) for i = 1, 50 do weak[{}] = i end for _, v in pairs(weak) do r[#r+1] = v end",
  "r[#r+1] = redis.pcall('keys', '*')",
  "r[#r+1] = redis.pcall('scan', 0, 'count', 50)",
  "r[#r+1] = redis.pcall('hgetall', KEYS[1]) r[#r+1] = redis.pcall('smembers', KEYS[1])",
  "r[#r+1] = redis.pcall('spop', KEYS[1]) r[#r+1] = redis.pcall('randomkey')",
  "r[#r+1] = redis.pcall('sunion', 'chosen:set', KEYS[1])",
  "r[#r+1] = redis.call('time') r[#r+1] = redis.pcall('object', 'encoding', KEYS[1])",
  "redis.pcall('sadd', 'chosen:set', ARGV[1]) redis.pcall('hset', 'chosen:hash', ARGV[1], #r)",
  "redis.pcall('zadd', 'chosen:sorted-set', #ARGV[1], ARGV[1]) redis.pcall('expire', KEYS[1], 1)",
  "r[#r+1] = {pcall(function() error({code = 1}) end)} r[#r+1] = select(2, pcall(error, 'x'))",
  "r[#r+1] = select(2, pcall(string.rep, 'x', 300000000))",
  "r[#r+1] = cmsgpack.pack(r) r[#r+1] = struct.pack('>d', 1 / #r) r[#r+1] = tostring(0 / 0)",
  // The sign of a computed NaN depends on the processor, and so would its place in a table.
  "local n = (#r - #r) / 0 r[#r+1] = n .. table.concat({-n, n % 2, n + -n}) .. ('%s %g'):format(n, n)",
  "local n = math.sqrt(-1) r[#r+1] = struct.pack('fd', n, -n) r[#r+1] = {n, math.huge * 0}",
  'local t = {} for i = 1, 9 * #ARGV[1] do t[i / 7] = i end for i = 1, 2000 do r.x = t[0 / 0] end',
  "local s = '' for i = 1, 200 do s = s .. i end r[#r+1] = string.match(s, '(%d-)99') r[#r+1] = #s",
  "r[#r+1] = string.format('%5.1f %q %d', #r / 3, ARGV[1], 2 ^ 40)",
  "if #KEYS[1] > 5 then redis.call('nosuch') end",
];

const save = "redis.call('set', 'result:' .. #ARGV[1], cmsgpack.pack(r)) return #r";

const library = (version: number): string => `#!lua name=mylib
  local version = ${version} + #(0 / 0 .. '')
  redis.register_function('count', function(keys, args)
    version = version + 1
    return redis.call('incrby', 'counted', version)
  end)`;

/** It pauses several times, and writes before, between or after the pauses. */
const longScript = `
  for i = 0, 5 do
    if i >= tonumber(ARGV[1]) then redis.call('append', 'long', math.random(9)) end
    local n = 0
    while n < 400000 do n = n + 1 end
  end
  return redis.call('spop', 'chosen:set')`;

/** Calls scripts and functions that use random numbers and the data. */
export function randomScript(random: () => number): string[] {
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const key = pick(['a', 'b', 'hash:1', 'chosen:set', 'chosen:hash', 'none']);
  const argument = 'x'.repeat(1 + Math.floor(random() * 20));
  const kind = random();
  if (kind < 0.02) return ['FUNCTION', 'LOAD', 'REPLACE', library(Math.floor(random() * 100))];
  if (kind < 0.12) return ['FCALL', 'count', '0'];
  if (kind < 0.13) return ['SCRIPT', 'FLUSH'];
  // The script exceeds its work limit, and what it wrote remains.
  if (kind < 0.131) {
    // PFCOUNT costs much work and takes little time.
    const round = `redis.call('incr', 'endless') redis.call('pfcount'${", 'none'".repeat(50)})`;
    return ['EVAL', `pcall(function() while true do ${round} end end)`, '0'];
  }
  if (kind < 0.14) return ['EVAL', longScript, '0', String(Math.floor(random() * 6))];
  const lines = Array.from({ length: 1 + Math.floor(random() * 4) }, () => pick(statements));
  return ['EVAL', `local r = {} ${lines.join(' ')} ${save}`, '1', key, argument];
}
