import { CommandError, isExecCondition, wrongArity } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { isEvalForm, plainFormOf } from '../once/eval-form.ts';
import { innerCall, parseOnce } from '../once/once-arguments.ts';
import { Admission } from './admission.ts';
import { auditCall } from './audited-calls.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { here, later, refused } from './destination.ts';
import type { Route } from './destination.ts';
import { queueConditions } from './exec-conditions.ts';
import { isTimeInPipeline } from './logged-time.ts';
import { refusalUnderOnce } from './once-calls.ts';
import type { Session } from './session.ts';

const misplacedOnce = new CommandError(
  'ERR ONCE stands either before a command outside MULTI, or alone as the first command in MULTI',
);
const disabledOnce = new CommandError('ERR ONCE is disabled by rename-command');

/**
 * Takes each command of a connection through four steps. It resolves the name, has the command
 * admitted to a route, makes the call portable, and executes it or queues it for EXEC.
 */
export class CommandDispatcher {
  private readonly session: Session;
  private readonly admission: Admission;

  constructor(session: Session) {
    this.session = session;
    this.admission = new Admission(session);
  }

  /** Returns false when the command must wait, and be dispatched again. */
  dispatch(received: string[]): boolean {
    const { resolver, destination } = this.session;

    const args = resolver.withRealName(received);
    const named = args && resolver.commandOf(args);
    if (args === null || named === null) return true;
    if (destination.movesBefore?.(named, args) === true) return false;
    if (named.isExec && args.length > 1) return this.dispatchConditional(named, args, received);
    return named.isOnce || (named.isEval && isEvalForm(args))
      ? this.dispatchOnce(named, args, received)
      : this.run(named, args, received);
  }

  private dispatchConditional(
    exec: RegisteredCommand,
    args: string[],
    received: string[],
  ): boolean {
    const { session } = this;
    // Any other word gets the same error as in Redis, whose EXEC has no arguments.
    if (!isExecCondition(args[1] as string)) return this.run(exec, args, received);
    const queue = session.transactions.queued;
    const refusal = queue === null ? null : queueConditions(session, queue, exec, args);
    if (refusal === null) return this.run(exec, args.slice(0, 1), received);
    session.destination.reject(exec, refusal);
    return true;
  }

  private dispatchOnce(form: RegisteredCommand, given: string[], received: string[]): boolean {
    const { session } = this;
    const { resolver, transactions, parser, context } = session;
    const named = form.isOnce ? form : (context.commands.find('once') as RegisteredCommand);
    try {
      if (context.access.renamed?.isDisabled('once') === true) throw disabledOnce;
      const args = form.isOnce ? given : plainFormOf(given, (call) => this.infoOf(call));
      if (args.length < 2) throw new CommandError(wrongArity(named.info));
      const once = parseOnce(args);
      const inner = innerCall(args);
      if (inner.length === 0 ? transactions.length !== 0 : transactions.isOpen) throw misplacedOnce;
      if (inner.length === 0) {
        transactions.cover(once, named, args);
        return true;
      }
      const call = resolver.withRealName(inner);
      const command = call && resolver.commandOf(call);
      if (call === null || command === null) return true;
      const refusal = refusalUnderOnce(session, command, call);
      if (refusal !== null) throw new CommandError(refusal);
      if (args !== received) parser.inline = true;
      session.once = once;
      return this.run(command, call, inner);
    } catch (error) {
      if (!(error instanceof CommandError) || session.once !== null) throw error;
      session.destination.reject(named, error.message);
      return true;
    } finally {
      session.once = null;
    }
  }

  private infoOf(call: string[]): CommandInfo | undefined {
    const { access, commands } = this.session.context;
    const real = access.renamed?.resolve(call) ?? call;
    return typeof real === 'string' ? undefined : commands.table.resolve(real);
  }

  private run(named: RegisteredCommand, args: string[], received: string[]): boolean {
    const { destination, parser, context } = this.session;
    const route = this.admission.admit(named, args);
    if (route === later || route === refused) return route === refused;

    if (named.isAudited && !this.session.isProxy)
      auditCall(this.session, named.name, args, this.session.transactions.db);
    const call = destination.portableCall(named, args, route);
    const command = call[0] === args[0] ? named : (context.commands.find(call[0] ?? '') ?? named);
    // As for an inline command, the frame must now be encoded from the arguments.
    if (call !== received) parser.inline = true;

    this.executeOrQueue(command, call, route);
    return true;
  }

  private executeOrQueue(command: RegisteredCommand, args: string[], route: Route): void {
    const { publisher, transactions, destination } = this.session;
    if (command.publishes) {
      if (route === here && publisher.prefersLog) return transactions.runAlone(command, args);
      publisher.dispatched(route === here);
    }
    if (command.isTime && route === here && isTimeInPipeline(this.session)) {
      return transactions.runAlone(command, args);
    }
    if (command.watch !== null && route === here) command.watch(this.session, args);
    if (transactions.isOpen && command.session?.runsInTransaction !== true) {
      transactions.queue(command, args, route === here);
    } else destination.execute(command, args, route);
  }
}
