import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const name = 'once';
const script = "return redis.call('RPUSH', KEYS[1], ARGV[1])";
const forms = ['command', 'script', 'transaction'] as const;

/** The token is also the element that is pushed. */
interface Push {
  readonly token: string;
  readonly key: string;
  readonly form: (typeof forms)[number];
  readonly attempts: Call[];
}

/** Clients repeat pushes with ONCE. Each adds one element, and every reply is its position. */
export const once: Workload = {
  name,
  weight: 2,
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, name);
    const keys = Array.from({ length: 4 }, () => `${name}:${random.below(1000)}`);
    const pushes: Push[] = [];

    const pusher = (): Turn => {
      const own: Push[] = [];
      return async (client) => {
        if (own.at(-1)?.attempts.some(isAcknowledged) !== false) {
          const token = `t${pushes.length}`;
          const key = random.pick(keys);
          const form = random.pick(forms);
          own.push({ token, key, form, attempts: [] });
          pushes.push(own.at(-1) as Push);
        }
        // An old token asks what the cluster remembers after a restart or a move.
        const push = random.chance(0.3) ? random.pick(own) : (own.at(-1) as Push);
        if (push.attempts.at(-1)?.outcome.kind === 'unknown')
          stage.reached('a client retries ONCE');
        push.attempts.push(await attempt(client, push));
      };
    };
    for (let left = random.integer(2, 4); left > 0; left--) group.add(pusher());

    const check = () =>
      withClient(stage, `${name}-reader`, {}, async (client) => {
        for (const key of keys) {
          const list = replyOf(await client.insist(['LRANGE', key, '0', '-1'])) as string[];
          for (const push of pushes) if (push.key === key) checkPush(push, list);
        }
      });
    return running(stage, group, { probe, check });
  },
};

function attempt(client: SimulatedClient, { token, key, form }: Push): Promise<Call> {
  // A fault may set the clock hours ahead.
  const prefix = ['ONCE', token, 'EX', '86400'];
  const command = form === 'script' ? ['EVAL', script, '1', key, token] : ['RPUSH', key, token];
  if (form === 'transaction') return client.transaction([prefix, command]);
  return client.send([...prefix, ...command]);
}

function checkPush({ token, attempts }: Push, list: readonly string[]): void {
  const broken = (what: string) => violationBy('exactly once', `${token} ${what}`, ...attempts);
  const position = list.indexOf(token) + 1;
  if (list.includes(token, position)) throw broken('took effect twice');
  if (position === 0 && attempts.some(isAcknowledged)) throw broken('is lost');
  if (position > 0 && attempts.every(({ outcome }) => outcome.kind === 'refused')) {
    throw broken('was refused, but took effect');
  }
  for (const reply of attempts.map(replyOf)) {
    const length: unknown = Array.isArray(reply) ? reply[1] : reply;
    if (reply !== undefined && length !== position) throw broken(`is element ${position}`);
  }
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(['ONCE', key, 'INCR', key]);
}
