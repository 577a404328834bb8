import type { Fault } from '../fault.ts';
import { drawProcess } from './victims.ts';

/** Lease reads need clocks within 5 % of the true time. Other reads need nothing of them. */
const driftMax = { lease: 0.045, read_index: 0.4 };
const hourMs = 3_600_000;

/** The clocks of a machine run too fast or too slowly, until NTP corrects them. */
export const clockDrift: Fault = {
  name: 'clock-drift',
  suits: ({ hasWrongClocks }) => hasWrongClocks,
  async inflict(stage) {
    const machine = drawProcess(stage)?.machine;
    if (machine === undefined) return;
    const rate = 1 + stage.random.between(-1, 1) * driftMax[stage.plan.readMode];
    stage.note(machine.name, `has clocks that run at ${rate.toFixed(3)}`);
    machine.clock.runAt(rate);
    await stage.scheduler.sleep(stage.drawDuration());
    stage.note(machine.name, 'has the true time again');
    machine.clock.runAt(1);
    machine.clock.correct();
  },
};

/** Somebody sets the wall clock of a machine forward or back, and corrects it later. */
export const clockStep: Fault = {
  name: 'clock-step',
  weight: 5,
  suits: ({ hasWrongClocks }) => hasWrongClocks,
  async inflict(stage) {
    const { random } = stage;
    const machine = drawProcess(stage)?.machine;
    if (machine === undefined) return;
    const sizeMs = random.chance(0.5) ? stage.drawDuration() : random.between(0, 2 * hourMs);
    const stepMs = Math.round(random.pick([-1, 1]) * sizeMs);
    stage.note(machine.name, `has its wall clock stepped by ${stepMs} ms`);
    machine.clock.stepMs += stepMs;
    await stage.scheduler.sleep(stage.drawDuration());
    stage.note(machine.name, 'has the true time again');
    machine.clock.correct();
  },
};
