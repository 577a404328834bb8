export const machine = {
  storage: 'leveldb',
  check: ({ key }) => typeof key === 'string' && key.isWellFormed(),
  apply(table, { key, value, ifVersion }, { time }) {
    const version = table.get(key)?.version ?? 0;
    if (ifVersion !== undefined && ifVersion !== version) return { refused: 'changed', version };
    table.set(key, { value, version: version + 1, time });
    return { version: version + 1 };
  },
};
