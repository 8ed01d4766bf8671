import {
  InvalidOperationError,
  type HandlerContext,
  type HandlerReturn,
  type MessageBusContext,
  type MessageSender,
  type StoredMessage,
  reject,
} from '@litebus/core'
import {
  errorFields,
  isolateLogger,
  type Lease,
  type RetryResult,
  type StepStore,
} from '@litebus/core/adapter'
import {
  announceFailedSteps,
  cipherOf,
  createLogThrottle,
  defaultGroup,
  handlerKeyOf,
  isRetryOrReject,
  leaseKey,
  storedMessageKey,
} from '@litebus/core/internal'
import type { Feature } from '../../feature.ts'
import type { BusPlan } from '../../plan.ts'
import type { ChildJobs } from './children.ts'
import { resumeKey, type Resume } from './define-resumable-handler.ts'
import { Failures } from './failures.ts'
import { stepMethods, type RunParts } from './methods.ts'
import { createParents } from './parents.ts'
import { Run, RunEnd } from './run.ts'
import { StepLog } from './step-log.ts'
import { inStep, isInStep, stepContextOf, stepSends } from './step-scope.ts'

const unavailableMs = 1000

type LeasedContext = HandlerContext & {
  readonly [leaseKey]?: Lease
  readonly [storedMessageKey]?: StoredMessage
}

/** The resumable handlers of one bus. */
export interface Steps<TTransaction> extends Feature<TTransaction> {
  /** What the context of each handler gets. */
  entryOf(context: HandlerContext<TTransaction>): object
  /** Makes the jobs due whose children have ended, and returns whether there were any. */
  wakeParents(): Promise<boolean>
}

/** `methodsOf` creates the send methods of a context. */
export function createSteps<TTransaction>(
  plan: BusPlan<TTransaction>,
  jobs: ChildJobs,
  methodsOf: (from: HandlerContext<TTransaction>) => MessageSender<TTransaction>,
  inBackground: boolean,
): Steps<TTransaction> {
  const { storage, options, transactions } = plan
  const { clock } = options
  const cipher = cipherOf(options.encryption)
  const parents = createParents(storage.inbox.steps, jobs, clock, inBackground)
  const throttle = createLogThrottle(clock)
  const unavailable = (error: unknown): RunEnd => {
    const count = throttle()
    if (count > 0)
      isolateLogger(options.logger).warn(
        'a resumable handler cannot reach its steps or open a transaction, so its message waits: check the database, the pool size and the encryption keys',
        { count, ...errorFields(error) },
      )
    return RunEnd.postponed(unavailableMs)
  }
  /** The key is taken first: a missing one must not fail a step that has had its effects. */
  const load = async (store: StepStore<TTransaction>, { id }: Lease, context: HandlerContext) => ({
    key: handlerKeyOf(context) ?? (await cipher.keyFor(context.tenantId, 'brief')),
    records: await Promise.all(
      (await store.read(id)).map(async (step) => ({
        ...step,
        value: step.value && (await cipher.decryptText('step', step.value, 'brief')),
      })),
    ),
  })
  const resume = async (
    leased: LeasedContext,
    ...[given, handle, open]: Parameters<Resume<TTransaction>>
  ): Promise<unknown> => {
    const { [leaseKey]: lease, [storedMessageKey]: { group = defaultGroup } = {} } = leased
    const { steps: store } = storage.inbox
    if (store === undefined || lease === undefined)
      throw new InvalidOperationError(
        'expected an inbox with steps for a resumable handler, found one without; update the storage package and @litebus/inbox',
      )
    const context = given as MessageBusContext<TTransaction>
    parents.forget(lease.id)
    const loaded = await load(store, lease, context).catch(unavailable)
    if (loaded instanceof RunEnd) return loaded.outcome()
    const lendsTransactions = storage.supports.lentTransactions
    const log = new StepLog(
      { store, lease, clock, group, context, key: loaded.key, open, lendsTransactions, unavailable },
      loaded.records,
    )
    const contextOf = (name: string, transaction?: TTransaction) =>
      stepContextOf(context, `(step ${String(log.corrections)}:${name})`, transaction)
    const entered = new Map<string, HandlerContext<TTransaction>>()
    const enter: RunParts<TTransaction>['enter'] = ({ name, kind }, transaction, work) => {
      const step = contextOf(name, transaction)
      entered.set(name, step)
      Object.assign(step, methodsOf(step))
      const frame = { bus: transactions, handler: context, step, sendsChildren: kind === 'children' }
      const lent = open === undefined ? transaction : undefined
      return inStep(
        frame,
        () =>
          transactions.runHandler(plan, lent, () => work(step) as HandlerReturn) as ReturnType<typeof work>,
      )
    }
    const run = new Run(clock, context)
    const awaited: string[] = []
    const failures = new Failures(log)
    announceFailedSteps(context, () => failures.names().map((name) => entered.get(name) ?? contextOf(name)))
    const parts = { run, log, failures, clock, jobs, cipher, awaited, unavailable, enter }
    const warn = (text: string): void => {
      const { name: contractName } = context.contract
      if (throttle(contractName + text) > 0) isolateLogger(options.logger).warn(text, { contractName })
    }
    const onLateStep = (): void => {
      warn(
        'a step did not run, because its handler awaited other work outside a step while a sleep or child was waiting: move that work into a step',
      )
    }
    const methods = stepMethods({ ...parts, onLateStep, isInStep: () => isInStep(context) })
    const result = await run
      .handle(() => handle({ ...context, ...methods }))
      .catch(async (error: unknown) => {
        const isOwn = run.isEndedByHandler && !context.signal.aborted && !context.stopping.aborted
        const name = isOwn ? await failures.reopen(error) : undefined
        if (name === undefined) throw failures.originalOf(error)
        // The later steps may have compensated it, so only the handler or an operator may repeat it.
        return reject({
          code: 'STEP_FAILED',
          reason: `the handler went on after its step "${name}" had failed, and then threw; to repeat that step, redrive the message, or return retry: ${String(error)}`,
        })
      })
    if (run.isEndedByHandler && isRetryOrReject(result) && result.kind === 'retry') {
      // Only `retry` repeats a step that may have had a fallback.
      if (result.isPostponed !== true) await failures.reopen()
      else if (failures.areAllReplayed())
        warn(
          'a handler went on after a failed step, so postpone does not repeat that step: to repeat it, return retry; to wait without it, call sleep',
        )
    }
    if (run.isSuspended) parents.watch(lease, awaited, (result as RetryResult).afterMs ?? 0)
    return result
  }
  return {
    ...stepSends(transactions),
    entryOf: (context) => ({ [resumeKey]: resume.bind(undefined, context) }),
    wakeParents: () => parents.poll(),
    flush() {
      parents.stop()
      return Promise.resolve()
    },
  }
}
