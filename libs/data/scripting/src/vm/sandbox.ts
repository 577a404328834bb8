import { webAssembly } from '@kiwi/wasm';
import type { WasmModule } from '@kiwi/wasm';
import { baseFunctions } from '../libraries/base-library.ts';
import { bitLibrary } from '../libraries/bit-library.ts';
import { toCInt, toCLong } from '../libraries/c-integers.ts';
import { JsonLibrary } from '../libraries/json/json-library.ts';
import { MathLibrary } from '../libraries/math-library.ts';
import { MsgpackLibrary } from '../libraries/msgpack/msgpack-library.ts';
import { RedisLibrary } from '../libraries/redis-library.ts';
import { StringLibrary } from '../libraries/string/string-library.ts';
import { StructLibrary } from '../libraries/struct-library.ts';
import { tableLibrary } from '../libraries/table-library.ts';
import { question } from '../lua/corrections.ts';
import { globalsIndex } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import { functionsWithLongArguments, mailbox } from '../lua/lua-layout.ts';
import { heapBytesMax as firstHeapBytesMax, LuaMachine } from '../lua/lua-machine.ts';
import type { MemoryImage } from '../lua/lua-memory.ts';
import type { WorkMeter } from '../lua/metering.ts';
import { MissingImport } from '../lua/runtime-imports.ts';
import { functionsOf, installLibrary } from '../runtime/lua-context.ts';
import type { LuaContext, LuaLibrary } from '../runtime/lua-context.ts';
import {
  BudgetSpent,
  bytesPerUnit,
  unitsPerError,
  unitsPerHostCall,
  WorkBudget,
  workInterval,
} from '../runtime/work-budget.ts';
import type { HostFunction } from '../wasm/host-functions.ts';
import { FunctionRegistration } from './function-registration.ts';
import {
  LaterGlobals,
  protectGlobals,
  protectStrings,
  raiseUndefinedGlobal,
  removeForbiddenGlobals,
} from './globals.ts';
import type { LuaRevision } from './script-call.ts';
import { describeError } from './script-error.ts';

/** A position that is beyond the end of every string, and whose sums fit into 32 bits. */
const farPosition = 2 ** 30;

/** Answers a question of the code in `corrections.ts`. */
function answer(context: LuaContext, which: number, state: LuaStatePointer): number {
  const { machine, isFirstRevision } = context;
  if (which === question.oneNan) return Number(context.followsFourthRevision);
  if (which === question.hugeUnpack) {
    if (isFirstRevision) throw new BudgetSpent('too many results to unpack');
    return 0;
  }
  if (which === question.nullText) {
    if (isFirstRevision) return 0;
    machine.pushText(state, 'userdata: (nil)');
    return 1;
  }
  if (isFirstRevision) return -(2 ** 31);
  const number = machine.bytes.readDoubleLE(mailbox.number);
  if (!functionsWithLongArguments.includes(machine.runningFunction(state))) return toCInt(number);
  return Math.max(-farPosition, Math.min(toCLong(number), farPosition));
}

const heapBytesMax = 256 * 1024 * 1024;

/** A Lua machine with the libraries of Redis, and the budget that they charge. */
export class Sandbox implements LuaContext {
  machine: LuaMachine;
  protocol: 2 | 3 = 2;
  isFirstRevision = true;
  followsRedis8 = false;
  followsFourthRevision = false;
  followsSixthRevision = false;
  heapBytesMax = firstHeapBytesMax;
  heldBytes = 0;
  /** Whether the run sees the {@link LaterGlobals}. */
  hasLaterGlobals = false;
  /** The work of the run before its last pause. */
  unitsBeforePause = 0;
  readonly budget = new WorkBudget(() => this.machine.hastenReport());
  readonly charge = this.budget.charge;
  readonly surcharge = this.budget.surcharge;
  readonly redis: RedisLibrary;
  readonly registration = new FunctionRegistration(this);
  readonly onUndefined: HostFunction = (state) =>
    this.hasLaterGlobals && this.#laterGlobals.push(state, this.registration.isLoading)
      ? 1
      : raiseUndefinedGlobal(this.machine, state);
  /** The memory before any script. It has the error handler on its stack. */
  readonly base: MemoryImage;
  readonly #laterGlobals = new LaterGlobals(this, () => this.unitsBeforePause + this.budget.used);
  readonly #json = new JsonLibrary(this);
  readonly #math = new MathLibrary(this);
  readonly #string = new StringLibrary(this);
  readonly #newMachine: () => LuaMachine;
  /** Whether Lua may have written where a restored image does not reach. */
  #isDamaged = false;

  constructor(module: WasmModule, redisVersion: string) {
    this.redis = new RedisLibrary(this, redisVersion);
    const string = this.#string;
    const libraries: readonly LuaLibrary[] = [
      this.redis,
      this.#json,
      this.#math,
      string,
      new MsgpackLibrary(this),
      new StructLibrary(this),
      tableLibrary(this),
      bitLibrary(this),
    ];
    const globals = baseFunctions(this);
    const onError: HostFunction = (state) => describeError(this.machine, state);
    const functions = [
      ...libraries.flatMap(functionsOf),
      ...string.hidden,
      ...Object.values(globals),
      ...this.registration.functions,
      this.onUndefined,
      onError,
      this.#laterGlobals.clock,
      this.#json.arraySetting,
    ];
    this.#newMachine = () => {
      this.budget.start(Infinity);
      return new LuaMachine(module, functions, this.#meter());
    };
    const machine = this.#newMachine();
    this.machine = machine;
    const { api, state } = machine;
    removeForbiddenGlobals(machine);
    api.lua_pushvalue(state, globalsIndex);
    for (const library of libraries) installLibrary(this, state, library);
    for (const [name, host] of Object.entries({ ...globals, __redis__err__handler: onError })) {
      machine.pushFunction(state, host);
      machine.setField(state, name);
    }
    api.lua_settop(state, 0);
    protectGlobals(machine, this.onUndefined);
    machine.pushFunction(state, onError);
    this.base = machine.save();
  }

  #meter(): WorkMeter {
    const { charge, surcharge, budget } = this;
    return {
      interval: workInterval,
      onInterval: (state) => {
        charge(workInterval);
        if (budget.isPauseDue) this.machine.pause(state);
      },
      onHostCall: () => charge(unitsPerHostCall),
      onError: () => charge(unitsPerError),
      onBytes: (bytes) => charge(bytes / bytesPerUnit),
      onRounds: (bytes) => surcharge(bytes / bytesPerUnit),
      onQuestion: (question, state) => answer(this, question, state),
      onOutOfMemory: () => {
        throw new BudgetSpent('not enough memory');
      },
    };
  }

  /** Begins a run that depends on nothing that ran before. */
  begin(image: MemoryImage, revision: LuaRevision, seed = 0): void {
    // The memory of a machine never shrinks, so a large one is given back as a whole.
    if (this.#isDamaged || this.machine.heapBytes > firstHeapBytesMax)
      this.machine = this.#newMachine();
    this.#isDamaged = false;
    this.machine.restore(image);
    this.follow(revision);
    this.heldBytes = this.unitsBeforePause = 0;
    this.#json.reset();
    this.#string.cache.reset();
    this.#math.seed(seed);
  }

  /**
   * Makes the changes of the third revision to the memory that a run begins with. An image cannot
   * have them, because it serves all revisions.
   * @param namesArraySetting as in `CompiledScript`
   */
  amend(namesArraySetting: boolean): void {
    if (!this.followsRedis8) return;
    protectStrings(this.machine);
    if (namesArraySetting) this.#json.addArraySetting(this.machine.state);
  }

  /** Sets the rules for the rest of the run. */
  follow(revision: LuaRevision): void {
    this.isFirstRevision = this.budget.isFirstRevision = revision === 1;
    this.hasLaterGlobals = revision >= 2;
    this.followsRedis8 = revision >= 3;
    this.followInNumbers(revision);
    this.heapBytesMax = revision === 1 ? firstHeapBytesMax : heapBytesMax;
    this.machine.allow(this.heapBytesMax);
  }

  /** Sets only the rules for numbers. The code of a library follows no others of its revision. */
  followInNumbers(revision: LuaRevision): void {
    this.followsFourthRevision = revision >= 4;
    this.followsSixthRevision = revision >= 6;
  }

  /**
   * Why a run has ended with an exception, if it does so on every node.
   * @throws the exception otherwise
   */
  reasonOf(error: unknown): string {
    if (error instanceof BudgetSpent) return error.message;
    if (!(error instanceof webAssembly.RuntimeError || error instanceof MissingImport)) throw error;
    this.#isDamaged = true;
    // V8's own text may change with its release.
    return 'the script made Lua fail';
  }
}
