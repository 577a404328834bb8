import { isAcknowledged, replyOf, violationBy } from '../clients/call.ts';
import type { Call, Command } from '../clients/call.ts';
import { ClientGroup } from '../clients/client-group.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { Stage } from '../stage/stage.ts';

const keys = Array.from({ length: 12 }, (_, i) => `confirmed:${i}`);

/** The token is also the element that is pushed. */
interface Push {
  readonly token: string;
  readonly key: string;
  call?: Call;
  isConfirmed?: boolean;
}

const commandOf = ({ token, key }: Push): Command => ['ONCE', token, 'RPUSH', key, token];

/** Writes whose clients WAIT for the second site, and what a failover must keep of them. */
export class ConfirmedWrites {
  readonly #stage: Stage;
  readonly #group: ClientGroup;
  readonly #voters: number;
  readonly #pushes: Push[] = [];

  constructor(stage: Stage, voters: number) {
    this.#stage = stage;
    this.#group = new ClientGroup(stage, 'confirmed');
    this.#voters = voters;
  }

  get operations(): number {
    return this.#group.operations;
  }

  /** Starts clients at both sites. */
  start(): void {
    const turn = (client: SimulatedClient) => this.write(client).then(() => undefined);
    for (let left = 4; left > 0; left--)
      this.#group.add(turn, { slowness: 0.1, patienceMs: 2_000 });
  }

  stop(): Promise<void> {
    return this.#group.stop();
  }

  /** Resolves with whether WAIT has confirmed the write. */
  async write(client: SimulatedClient): Promise<boolean> {
    const { random } = this.#stage;
    const push: Push = { token: `t${this.#pushes.length}`, key: random.pick(keys) };
    this.#pushes.push(push);
    const wait = ['WAIT', String(this.#voters), '300'];
    const [call, waited] = (await client.pipeline([commandOf(push), wait])) as [Call, Call];
    push.call = call;
    push.isConfirmed = isAcknowledged(call) && Number(replyOf(waited)) >= this.#voters;
    if (push.isConfirmed) this.#stage.reached('WAIT confirms a write at both sites');
    return push.isConfirmed;
  }

  /**
   * Each list must be a prefix of what the old cluster had, and a retry must run once.
   * @param mayLose whether the operator has accepted the loss of confirmed writes
   */
  async check(client: SimulatedClient, mayLose = false): Promise<void> {
    for (const key of keys) {
      const list = (await client.demand(['LRANGE', key, '0', '-1'])) as string[];
      const pushes = this.#pushes.filter((one) => one.key === key);
      for (const { token, call, isConfirmed } of pushes) {
        if (call === undefined) continue;
        const broken = (what: string) => violationBy('failover', `${token} ${what}`, call);
        const position = list.indexOf(token) + 1;
        const told = replyOf(call);
        if (position === 0 && isConfirmed && !mayLose) throw broken('was confirmed, and is lost');
        if (position === 0 && told !== undefined) this.#stage.reached('a failover loses a write');
        if (list.includes(token, position)) throw broken('is there twice');
        if (typeof told === 'number' && position !== (told <= list.length ? told : 0))
          throw broken(`is element ${position} of ${list.length}`);
      }
      const retried = pushes.slice(-4);
      const lacking = retried.filter(({ token }) => !list.includes(token));
      await client.pipeline(retried.map(commandOf));
      const length = await client.demand(['LLEN', key]);
      if (length !== list.length + lacking.length)
        throw violationBy('failover', `retries make ${key} ${Number(length)} elements long`);
    }
  }
}
