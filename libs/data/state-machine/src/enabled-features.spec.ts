import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import type { LogFeature } from '@kiwi/commands';
import { Keyspace, newestRevision, revision } from '@kiwi/keyspace';
import { batchContent } from './batches/batch-commands.ts';
import { encodeFeaturesEntry } from './entry/control-entries.ts';
import { KiwiStateMachine } from './kiwi-state-machine.ts';

function start() {
  const keyspace = new Keyspace();
  const machine = new KiwiStateMachine({
    keyspace,
    commands: new CommandTable(dataCommands),
  });
  const enable = (features: readonly LogFeature[]) =>
    machine.apply([{ index: 1, term: 1, kind: 'command', data: encodeFeaturesEntry(features, 5) }]);
  return { keyspace, machine, enable };
}

describe('an entry that enables features', () => {
  it('takes a state machine from the first revision to the newest', () => {
    const { keyspace, enable } = start();
    expect(keyspace.revision).toBe(revision.first);
    enable(logFeatures);
    expect(keyspace.revision).toBe(newestRevision);
  });

  it('disables none', () => {
    const { keyspace, machine, enable } = start();
    enable(['secondRevision', 'clock']);
    enable(['clock', 'users']);
    expect(machine.features.list()).toEqual(['secondRevision', 'clock', 'users']);
    expect(keyspace.revision).toBe(revision.second);
  });

  it('stops a release that lacks one of them', () => {
    expect(() => start().enable(['clock', 'later' as LogFeature])).toThrow(
      "log entry enables the feature 'later', which this release does not know",
    );
  });

  it('holds no commands', () => {
    expect(batchContent(encodeFeaturesEntry(logFeatures, 5)).commands).toEqual([]);
  });
});
