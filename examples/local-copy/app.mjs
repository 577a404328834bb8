import { Redis } from 'ioredis';
import { keepCopy } from './copy.mjs';

const { KIWI_URL = 'redis://127.0.0.1:7379' } = process.env;
// The time-out replaces a connection whose node hangs.
const client = new Redis(KIWI_URL, { socketTimeout: 15_000 });
client.on('error', (error) => console.error(error.message));

await client.call('FEED', 'CREATE', 'config', 'PREFIX', 'config:').catch((error) => {
  if (!error.message.endsWith('already exists')) throw error;
});
await keepCopy(client, 'config', (copy) => console.log(JSON.stringify(Object.fromEntries(copy))));
