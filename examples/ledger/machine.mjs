export const machine = {
  initial: () => new Map(),
  check: ({ account, amount }) => typeof account === 'string' && Number.isSafeInteger(amount),
  apply(balances, { account, amount }) {
    const balance = (balances.get(account) ?? 0) + amount;
    if (balance < 0 || !Number.isSafeInteger(balance)) return { refused: 'out of range' };
    balances.set(account, balance);
    return { balance };
  },
};
