import { equal } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { redisCli } from './probes.ts';

const acknowledged = '/run/acknowledged';

/** A client in the guest that keeps adding numbers to a set, and notes the acknowledged ones. */
export class Writer {
  readonly #guest: Guest;
  readonly #addresses: readonly string[];

  constructor(guest: Guest, addresses: readonly string[]) {
    this.#guest = guest;
    this.#addresses = addresses;
  }

  async start(): Promise<void> {
    await this.#guest.run(`: >${acknowledged}
      cat >/run/writer <<'SCRIPT'
      while :; do
        for address in ${this.#addresses.join(' ')}; do
          number=$((number + 1))
          reply=$(timeout 15 ${redisCli('$address')} SADD written $number)
          if [ "$reply" = 1 ]; then echo $number >>${acknowledged}; fi
          sleep 1
        done
      done\nSCRIPT
      systemd-run --unit=writer --collect --setenv=REDISCLI_AUTH bash /run/writer`);
    await this.expectAllWrites();
  }

  /** Waits for further writes, and checks that each address serves all acknowledged ones. */
  async expectAllWrites(): Promise<void> {
    const count = Number(await this.#guest.run(`wc --lines <${acknowledged}`));
    await this.#guest.until(`[ $(wc --lines <${acknowledged}) -ge ${count + 3} ]`);
    for (const address of this.#addresses) {
      const lost = await this.#guest.until(`sort ${acknowledged} >/run/expected
        ${redisCli(address)} SMEMBERS written | sort >/run/found
        comm -23 /run/expected /run/found`);
      equal(lost, '', `${address} lacks acknowledged writes: ${lost}`);
    }
  }

  async stop(): Promise<void> {
    await this.#guest.run('systemctl stop writer');
  }
}
