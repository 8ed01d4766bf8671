import { InvalidOperationError, isLiteBusError, type Clock, type HandlerContext } from '@litebus/core'
import {
  classifyFailure,
  sleep,
  type Lease,
  type RepeatedStep,
  type SettleResult,
  type StepRecord,
} from '@litebus/core/adapter'
import {
  announceCommit,
  hasSqlState,
  idleTransactionError,
  isIdleTransaction,
  type DataKey,
} from '@litebus/core/internal'
import type { CompleteSteps } from '../../plan/storage.ts'
import { withoutAccepted } from './child-results.ts'
import { invalidStep, RunEnd } from './run-end.ts'
import type { OpenTransaction } from './types.ts'

const maxSteps = 1000
const bytesPerChild = 36
const outage = { retries: 30, pauseMs: 1000 }

/** A step before it is written, with its value in clear text. */
export type NewStep = Omit<StepRecord, 'position'>

/** How the transaction of a step ends. */
export interface TransactionTerms {
  /** Rolls it back. @defaultValue the handler's */
  readonly signal?: AbortSignal
  /** Whether a refused commit, or a transaction that was idle for too long, is an error of the work. If it did commit, the store refuses to save that error. */
  readonly failsWithCommit?: boolean
}

interface LogParts<TTransaction> {
  readonly store: CompleteSteps<TTransaction>
  readonly lease: Lease
  readonly clock: Clock
  readonly group: string
  readonly context: Pick<HandlerContext, 'signal' | 'stopping'>
  readonly key: DataKey | undefined
  readonly open: OpenTransaction<TTransaction> | undefined
  readonly lendsTransactions: boolean
  readonly writer: StepRecord['writer']
  /** The limit for all values, which each run holds in memory. */
  readonly maxBytes: number
  /** Called before an outcome is written. */
  readonly onOutcome: (name: string, position: number) => void
  /** Called after the end of a step was written. */
  readonly onFinished: () => void
  /** Logs an error that is not the fault of the message, and postpones that. */
  readonly unavailable: (error: unknown) => RunEnd
}

/** The steps of one message during one run. Its methods throw a {@link RunEnd} for all but the errors of the application. */
export class StepLog<TTransaction> {
  readonly #parts: LogParts<TTransaction>
  readonly #steps: Map<string, StepRecord>
  readonly #claimed = new Set<string>()
  /** The steps with the writes of this run. */
  readonly #latest: Map<string, StepRecord>
  /** Bytes by name, also of the steps that are running. */
  readonly #sizes: Map<string, number>
  #position: number
  /** How often an operator has corrected the message. */
  readonly corrections: number
  /** The steps that an operator has made run again, by name. */
  readonly repeated: ReadonlyMap<string, RepeatedStep>

  /** `records` are decrypted. */
  constructor(parts: LogParts<TTransaction>, records: readonly StepRecord[]) {
    const steps = records.filter(({ kind }) => kind !== 'correction')
    this.#parts = parts
    this.#steps = new Map(steps.map((step) => [step.name, step]))
    this.#latest = new Map(this.#steps)
    this.#sizes = new Map(steps.map((step) => [step.name, sizeOf(step)]))
    this.#position = steps.at(-1)?.position ?? 0
    const { position = 0, rewind = [] } = records.find(({ kind }) => kind === 'correction') ?? {}
    this.corrections = position
    this.repeated = new Map(rewind.map((step) => [step.name, step]))
  }

  /** The step as earlier runs have left it. */
  find(name: string): StepRecord | undefined {
    return this.#steps.get(name)
  }

  /** Reserves a name for this run. */
  claim(name: string, kind: StepRecord['kind']): void {
    if (this.#claimed.has(name))
      throw RunEnd.rejected(
        'STEP_REPEATED',
        `expected each step name once, found "${name}" again; in a loop, add the item or page to the name`,
      )
    const stored = this.#steps.get(name)?.kind ?? kind
    if (stored !== kind)
      throw invalidStep(
        `expected "${name}" to be of the kind ${stored}, as stored, found ${kind}; give it a new name`,
      )
    if (!this.#sizes.has(name) && this.#sizes.size >= maxSteps)
      throw RunEnd.rejected(
        'TOO_MANY_STEPS',
        `expected at most ${String(maxSteps)} steps, found "${name}" beyond that; use runAll, or send a new job for the rest`,
      )
    this.#claimed.add(name)
    this.#sizes.set(name, this.#sizes.get(name) ?? 0)
  }

  /** The step with the writes of this run. */
  latest(name: string): StepRecord | undefined {
    return this.#latest.get(name)
  }

  /** Whether the end of a step is written. */
  hasEnded(name: string): boolean {
    return this.#latest.get(name)?.endedAt !== undefined
  }

  /** Selects among the steps as they are now. */
  namesOf(isWanted: (step: StepRecord) => boolean): string[] {
    return [...this.#latest.values()].filter(isWanted).map(({ name }) => name)
  }

  /** Returns the position of an outcome that is about to be written. */
  expectOutcome(name: string): number {
    // Children that a redrive reads again keep their place in a race.
    const stored = this.find(name)
    const position = stored?.hasFailures === true ? stored.position : this.nextPosition()
    this.#parts.onOutcome(name, position)
    return position
  }

  /** The place of the next outcome among the others. */
  nextPosition(): number {
    return ++this.#position
  }

  /** Lets the handler try a failed step again. */
  release(name: string): void {
    this.#claimed.delete(name)
  }

  /** Refuses a size of a step that would make all steps too large. */
  reserve(name: string, bytes: number): void {
    const { maxBytes } = this.#parts
    const total = [...this.#sizes.set(name, bytes).values()].reduce((sum, size) => sum + size)
    if (total > maxBytes)
      throw RunEnd.rejected(
        'STEP_VALUE_INVALID',
        `expected at most ${String(maxBytes)} bytes in all steps, found ${String(total)} with "${name}"; store the data elsewhere, and pass its address`,
      )
  }

  /** Writes a step on its own. */
  async save(step: NewStep): Promise<StepRecord> {
    const { unavailable } = this.#parts
    const record = this.#recordOf(step)
    const result = await this.#write(this.#encrypted(record)).catch((error: unknown) => {
      // The next run repeats the effects of a step, so attempts have to limit that.
      throw step.kind === 'step' ? RunEnd.failed(error) : unavailable(error)
    })
    requireLease(result)
    return this.#saved(record)
  }

  /** Writes the step that `work` returns in the transaction of that work. */
  async saveAfter(
    work: (transaction: TTransaction) => Promise<NewStep>,
    terms: TransactionTerms = {},
  ): Promise<StepRecord> {
    const { store, lease, group, context, open, lendsTransactions, unavailable } = this.#parts
    if (open === undefined && !lendsTransactions)
      throw RunEnd.failed(
        new InvalidOperationError(
          'expected the option transaction on a handler with steps, since this ORM opens its own, found none; add it, as in (work) => prisma.$transaction(work), or pass transactionHost in NestJS',
        ),
      )
    const { signal = context.signal, failsWithCommit = false } = terms
    const committed = Promise.withResolvers<boolean>()
    const reached: { isOpen?: true; hasFailed?: boolean; record?: StepRecord | undefined } = {}
    const prepare = async (transaction: TTransaction): Promise<StepRecord> => {
      // The wait for a connection can outlast the run.
      if (signal.aborted || context.stopping.aborted) throw RunEnd.postponed(0)
      // An ORM may repeat its transaction.
      Object.assign(reached, { isOpen: true, hasFailed: false, record: undefined })
      announceCommit(transaction, committed.promise)
      const step = await work(transaction).catch(async (error: unknown) => {
        reached.hasFailed = !(await store.isLost(transaction))
        throw error
      })
      reached.record = this.#recordOf(step)
      return this.#encrypted(reached.record)
    }
    try {
      if (open === undefined) requireLease(await store.saveInTransaction(lease, prepare, { group, signal }))
      else
        await open(async (transaction) => {
          requireLease(await store.save(lease, await prepare(transaction), transaction))
        })
      if (reached.record === undefined)
        throw invalidStep(
          'expected the option transaction to await its work and let it throw, found that it does not',
        )
      committed.resolve(true)
      return this.#saved(reached.record)
    } catch (error) {
      committed.resolve(false)
      // The handler only learns of work that has failed in a live transaction. The error cannot tell: an ORM may replace it.
      if (error instanceof RunEnd || reached.hasFailed === true) throw error
      if (failsWithCommit && isIdleTransaction(error)) throw error
      if (failsWithCommit && hasSqlState(error, ['25P03'])) throw idleTransactionError()
      if (failsWithCommit && reached.record !== undefined && classifyFailure(error).category !== 'DEPENDENCY')
        throw error
      throw reached.isOpen ? RunEnd.failed(error) : unavailable(error)
    }
  }

  /** Only this run has the outcome of a step's work, so it waits through a short outage. */
  async #write(record: StepRecord): Promise<SettleResult> {
    const { store, lease, clock, context } = this.#parts
    for (let left = record.kind === 'step' ? outage.retries : 0; ; left--) {
      try {
        return await store.save(lease, record)
      } catch (error) {
        const ended = AbortSignal.any([context.signal, context.stopping])
        if (left === 0 || ended.aborted || !isLiteBusError(error, 'STORE_UNAVAILABLE')) throw error
        await sleep(clock, outage.pauseMs, ended)
      }
    }
  }

  #recordOf(step: NewStep): StepRecord {
    this.reserve(step.name, sizeOf(step))
    const position = step.endedAt === undefined ? this.nextPosition() : this.expectOutcome(step.name)
    const record = { ...step, position, writer: this.#parts.writer }
    this.#latest.set(step.name, record)
    return record
  }

  #saved(record: StepRecord): StepRecord {
    if (record.endedAt !== undefined) this.#parts.onFinished()
    return record
  }

  #encrypted(step: StepRecord): StepRecord {
    const { key } = this.#parts
    return key && step.value ? { ...step, value: key.encrypt('step', step.value) } : step
  }
}

/** The processor's release of a lost lease changes nothing. */
function requireLease(result: SettleResult): void {
  if (result === 'leaseLost') throw RunEnd.postponed(0)
}

function sizeOf({ value = '', children = [] }: NewStep): number {
  return (
    Buffer.byteLength(children.length > 0 ? withoutAccepted(value) : value) + children.length * bytesPerChild
  )
}
