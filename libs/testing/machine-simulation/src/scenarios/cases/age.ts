import { checkMembersAgree } from '../../run/members-agree.ts';
import { untilServing } from '../../stage/waiting.ts';
import { clientAt, expectReply } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** The log passes 2^21 segments. A member returns, and the leader reads its entries from disk. */
export const restartAfterYearsOfLog: Scenario = {
  ages: { logSegment: 2 ** 21 - 2 },
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    // Values of every length put frames at odd offsets too.
    const write = async (count: number, bytes: number) => {
      for (let i = 0; i < count; i++) await client.demand(['SET', 'key', 'x'.repeat(bytes + i)]);
    };
    await write(20, 50_000);
    await follower.machine.stop();
    await write(40, 1_000_000);
    await expectReply(client, 'INCR runs', 1);
    follower.machine.start();
    await untilServing(stage);
    await checkMembersAgree(stage);
    await expectReply(await clientAt(stage, follower), 'INCR runs', 2);
  },
};
