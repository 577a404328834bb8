import { createClient } from 'redis';

const url = process.env.KIWI_URL ?? 'redis://127.0.0.1:7379';
const writer = await createClient({ url }).connect();
const reader = await createClient({ url: process.env.KIWI_READ_URL ?? url }).connect();

if (!(await writer.ft._list()).includes('products')) {
  const vector = { ALGORITHM: 'FLAT', TYPE: 'FLOAT32', DIM: 3, DISTANCE_METRIC: 'COSINE' };
  const schema = {
    '$.name': { AS: 'name', type: 'TEXT' },
    '$.price': { AS: 'price', type: 'NUMERIC' },
    '$.colour': { AS: 'colour', type: 'VECTOR', ...vector },
  };
  await writer.ft.create('products', schema, { ON: 'JSON', PREFIX: 'product:' });
}

// The vectors are colours here. Those of an embedding model work in the same way.
const products = [
  { name: 'Red running shoes', price: 90, colour: [0.9, 0.1, 0.1] },
  { name: 'Blue running shoes', price: 70, colour: [0.1, 0.2, 0.9] },
  { name: 'Orange rain jacket', price: 60, colour: [1, 0.6, 0] },
];
for (const [id, product] of products.entries())
  await writer.json.set(`product:${id}`, '$', product);

async function find(title, query, options = {}) {
  const { documents } = await reader.ft.search('products', query, { RETURN: 'name', ...options });
  console.log(`${title}: ${documents.map(({ value }) => value.name).join(', ')}`);
}

const red = { PARAMS: { wanted: Buffer.from(Float32Array.of(1, 0, 0).buffer) } };
const reddestBelow80 = '@price:[0 80]=>[KNN 1 @colour $wanted]';
await find('For a run', 'run shoe', { SORTBY: 'price' });
await find('Reddest below 80', reddestBelow80, red);
await writer.json.set('product:0', '$.price', 45);
await find('After the price cut', reddestBelow80, red);

await Promise.all([writer.close(), reader.close()]);
