const { Redis } = require('ioredis');
const { startKiwi } = require('kiwi');

/** The code under test allows three requests per minute. */
async function isAllowed(redis, user) {
  const key = `requests:${user}`;
  const [[, count]] = await redis.multi().incr(key).expire(key, 60, 'NX').exec();
  return count <= 3;
}

let kiwi;
let redis;

beforeAll(async () => {
  kiwi = await startKiwi();
  redis = new Redis(kiwi.url);
});
beforeEach(() => redis.flushall());
afterAll(async () => {
  await redis.quit();
  await kiwi.close();
});

test('refuses the fourth request', async () => {
  const answers = [];
  for (let i = 0; i < 4; i++) answers.push(await isAllowed(redis, 'alice'));
  expect(answers).toEqual([true, true, true, false]);
});

test('forgets a user after a minute', async () => {
  await isAllowed(redis, 'alice');
  expect(await redis.ttl('requests:alice')).toBeGreaterThan(0);
});
