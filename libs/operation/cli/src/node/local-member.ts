import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import type { MemberAddress } from '@kiwi/cluster-config';
import { CliError } from '../cli-error.ts';

/** The first of these members that runs on this machine. */
export async function localMember(members: readonly MemberAddress[]): Promise<MemberAddress> {
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const isOwn = ({ address }: { readonly address: string }): boolean =>
    address.startsWith('127.') || own.some((one) => one.address === address);
  for (const member of members) {
    const addresses = await lookup(member.host, { all: true }).catch(() => []);
    if (addresses.some(isOwn)) return member;
  }
  throw new CliError(
    'No entry of cluster.members has an address of this machine. Run the command beside a node, ' +
      'and name that in KIWI_NODE_ID.',
  );
}
