import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const { KIWI_URL = 'redis://127.0.0.1:7379' } = process.env;
const [, , account = 'balance', rounds = '100'] = process.argv;
const client = new Redis(KIWI_URL);
client.on('error', (error) => console.error(error.message));

const isTemporary = ({ name, message }) =>
  name !== 'ReplyError' || /^(INDETERMINATE|CLUSTERDOWN|LOADING|UNAVAILABLE) /.test(message);

/** ioredis resends after a broken connection. This also retries after errors, within the TTL. */
async function once(...command) {
  const token = randomUUID();
  const endMs = Date.now() + 60_000;
  for (;;) {
    try {
      return await client.call('ONCE', token, ...command);
    } catch (error) {
      if (!isTemporary(error) || Date.now() > endMs) throw error;
      await sleep(100);
    }
  }
}

for (let i = 0; i < Number(rounds); i++) console.log(await once('INCRBY', account, 30));
client.disconnect();
