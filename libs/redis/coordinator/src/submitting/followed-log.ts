import { followedFrame } from '@kiwi/state-machine';
import type { EncodedFrame, FollowedPiece } from '@kiwi/state-machine';
import { LogRelease } from '../operations/unheard-operation.ts';
import type { LargeCommands } from './large-commands.ts';
import type { LogSubmitter } from './log-submitter.ts';

export interface FollowedLogHost {
  readonly largeCommands: LargeCommands;
  readonly log: LogSubmitter;
}

/** Not a waiting client, so its operations do not time out. Large ones are uploaded. */
class FollowerClient extends LogRelease {
  isHeldBack = false;
}

/** Logs what concerns a followed Redis; see `FollowedRedis` in `@kiwi/state-machine`. */
export class FollowedLog {
  readonly #host: FollowedLogHost;

  constructor(host: FollowedLogHost) {
    this.#host = host;
  }

  /**
   * Submits a frame about the link. Resolves when it is applied on this node, and rejects when
   * it did not get into the log or this is unknown.
   */
  change(frame: EncodedFrame): Promise<void> {
    return this.#host.log.commitOwn(frame);
  }

  /**
   * Submits a piece with its position, in one entry. Resolves when it is applied on this node, with
   * false if it did not continue the last piece or there is a newer link. Rejects as `change`.
   *
   * @param onFault called for a command that failed, although it succeeded on the Redis
   */
  replicate(
    piece: FollowedPiece,
    steps: readonly EncodedFrame[],
    onFault: (fault: string) => void,
  ): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const client = new FollowerClient((line) => reject(new Error(line)));
      const head = followedFrame.of({ ...piece, count: steps.length }, 0, (outcome) =>
        typeof outcome === 'string' ? onFault(outcome) : resolve(outcome),
      );
      this.#host.largeCommands.submit(client, [head, ...steps]);
    });
  }
}
