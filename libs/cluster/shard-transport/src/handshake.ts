import type { Duplex } from 'node:stream';
import { proofOf, provenSecret } from '@kiwi/kernel';
import { objectionToRelease } from '@kiwi/rpc';
import { pinnedText } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';

/** The first bytes of a link. The very first tells it from the other protocols on a port. */
const linkPreface = '\x01kiwi-shards/1 ';

/** Begins the reason why a process that pins other databases is refused. */
export const otherPinned = 'it has cluster.pinned_databases = ';
/** Ends the reason why a process without a cluster refuses one that began with other shards. */
export const runsAlready = ', and its cluster runs already';

/** The words of a greeting are fixed, so further facts follow its nonce, each behind a plus. */
const marks = { joins: 'joins', logsPins: 'logs-pins', release: 'release=' };
const lineBytesMax = 1024;
export const nonceBytes = 16;

export interface LinkIdentity {
  /** The id is empty while it is unknown. */
  readonly clusterId: string;
  /** The number of shards with which the cluster was founded. Two processes must have the same. */
  readonly shardCount: number;
  /** Whether its machine knows no cluster yet, and so only guesses that number. */
  readonly isJoining?: boolean;
  /** A peer that announces none is refused. */
  readonly release?: string | undefined;
  /** Two processes must have the same ones. Default: none. */
  readonly pinnedDatabases?: PinnedList;
  /** Whether the log alone says which databases are pinned, so that the lists may differ. */
  readonly hasLoggedPins?: boolean;
  /** The shard of this process. */
  readonly shard: number;
  /** Two processes must have one in common. */
  readonly secrets: readonly string[];
}

/**
 * Each side sends a greeting with a nonce, and then an HMAC over both greetings for each of its
 * secrets. So the secret never crosses the network, and a recorded handshake is useless.
 *
 * @param dialedShard the shard that this side wants to reach; null on the side that was dialed
 * @throws Error that says why the other side is not a process of this cluster
 */
export async function shakeHands(
  socket: Duplex,
  own: LinkIdentity,
  dialedShard: number | null,
  randomNonce: Buffer,
): Promise<void> {
  const nonce = [
    randomNonce.toString('hex'),
    ...(own.release === undefined ? [] : [marks.release + own.release]),
    ...(own.isJoining === true ? [marks.joins] : []),
    ...(own.hasLoggedPins === true ? [marks.logsPins] : []),
  ].join('+');
  const words = [nonce, own.shard, own.shardCount, own.clusterId, ...(own.pinnedDatabases ?? [])];
  const greeting = linkPreface + words.join(' ');
  socket.write(`${greeting}\n`, 'latin1');
  const answer = await readLine(socket);
  checkGreeting(answer, own, dialedShard);
  const isDialing = dialedShard !== null;
  const both = isDialing ? `${greeting}\n${answer}` : `${answer}\n${greeting}`;
  const proofs = own.secrets.map((key) => proofOf(key, `${isDialing} ${both}`).toString('hex'));
  const prove = () => socket.write(`${proofs.join(' ')}\n`);
  // The dialer proves first, so that a non-member gets nothing to guess the secret from.
  if (isDialing) prove();
  const given = (await readLine(socket)).split(' ').map((hex) => Buffer.from(hex, 'hex'));
  if (provenSecret(own.secrets, `${!isDialing} ${both}`, given) === null) {
    socket.write('\n');
    throw new Error('it has another cluster.secret');
  }
  if (!isDialing) prove();
  const release = new RegExp(`\\+${marks.release}([\\d.]+)`).exec(answer)?.[1];
  const objection = objectionToRelease({ release });
  if (objection !== null) throw new Error(`it ${objection}`);
}

function checkGreeting(line: string, own: LinkIdentity, dialedShard: number | null): void {
  if (!line.startsWith(linkPreface)) throw new Error('it is not a Kiwi with shards');
  const words = line.slice(linkPreface.length).split(' ');
  const [nonce = '', shard, count, clusterId = '', ...pinned] = words;
  const has = (mark: string) => nonce.split('+').includes(mark);
  const isCountOpen = has(marks.joins) || own.isJoining === true;
  if (!isCountOpen && Number(count) !== own.shardCount) {
    const text = `it was founded with ${Number(count)} shards, not ${own.shardCount}`;
    throw new Error(clusterId !== '' && own.clusterId === '' ? text + runsAlready : text);
  }
  if (dialedShard !== null && Number(shard) !== dialedShard) {
    throw new Error(`this is its port for shard ${Number(shard)}, not for shard ${dialedShard}`);
  }
  if (clusterId !== '' && own.clusterId !== '' && clusterId !== own.clusterId) {
    throw new Error('it belongs to another cluster');
  }
  if (has(marks.logsPins) || own.hasLoggedPins === true) return;
  const [theirs, ours] = [pinned.map(Number), own.pinnedDatabases ?? []].map(pinnedText);
  if (theirs !== ours) throw new Error(`${otherPinned}${theirs}, and this machine has ${ours}`);
}

/** Leaves the socket paused, with everything after the line. */
function readLine(socket: Duplex): Promise<string> {
  return new Promise((resolve, reject) => {
    let line = '';
    const onClose = () => reject(socket.errored ?? new Error('it closed the connection'));
    const onData = (chunk: Buffer): void => {
      const end = chunk.indexOf('\n');
      line += chunk.toString('latin1', 0, end < 0 ? chunk.length : end);
      if (line.length > lineBytesMax) socket.destroy(new Error('its greeting is too long'));
      else if (end >= 0) {
        socket.off('data', onData).off('close', onClose).pause();
        socket.unshift(chunk.subarray(end + 1));
        resolve(line);
      }
    };
    if (socket.destroyed) onClose();
    else socket.on('data', onData).on('close', onClose).resume();
  });
}
