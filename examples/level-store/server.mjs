import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { foundCluster, openReplica } from '@kiwi/replica';
import { machine } from './machine.mjs';

const [id = '', address = '', port, join] = process.argv.slice(2);
const member = { id, address, directory: `kiwi-data-store/${id}` };
if (port === 'found') await foundCluster(member).then(() => process.exit());
const store = await openReplica({ ...member, join, machine });
store.whileLeading(() => console.log(`${id} leads`));

createServer((request, response) => {
  const requestId = request.headers['idempotency-key']?.toString();
  const answer =
    request.method === 'POST'
      ? text(request).then((body) => store.submit(JSON.parse(body), { requestId }))
      : store.read((table) => table.list({ prefix: decodeURIComponent(request.url.slice(1)) }));
  answer.then(
    (result) => response.end(`${JSON.stringify(result)}\n`),
    ({ code = 'REPLICA_INVALID', message }) =>
      response.writeHead(code === 'REPLICA_INVALID' ? 400 : 503).end(`${code}: ${message}\n`),
  );
}).listen(Number(port), '127.0.0.1', () => console.log(`${id} is ready`));
