/* Attaches workflows and resumable handlers to a bus, and assembles each of their runs. */
import {
  InvalidOperationError,
  type HandlerContext,
  type HandlerReturn,
  type MessageBusContext,
  type MessageSender,
} from '@litebus/core'
import { idOfSend, type Lease, type StepStore } from '@litebus/core/adapter'
import { cipherOf, defaultGroup, executionOf, startExecution, type StepHost } from '@litebus/core/internal'
import { progressKey } from '../../compat/symbols.ts'
import type { BusPlan } from '../../plan.ts'
import { encodeProgress, valueLimits } from '../../job-values.ts'
import { recordingCurrentStep } from './current-step.ts'
import { namedCalls, stepMethods } from './methods.ts'
import { createObstacles } from './obstacles.ts'
import { receiveMethod } from './receive.ts'
import { closeSends, limitSends } from './repeated-steps.ts'
import { resumableRules } from './resumable-rules.ts'
import { RunEnd } from './run-end.ts'
import type { RunParts, StepRules } from './run-parts.ts'
import { Run } from './run.ts'
import { StepLog } from './step-log.ts'
import { inStep } from '../../send/step-sends.ts'
import type { StepContext } from './types.ts'
import { resumeKeys, type Resume, type StepWriter } from './with-steps.ts'
import { workflowRules } from './workflow-rules.ts'

/** The handlers with steps of one bus. */
export interface Steps<TTransaction> {
  /** What the context of each handler gets. */
  entryOf(context: HandlerContext<TTransaction>): object
}

/** `methodsOf` creates the send methods of a context. */
export function createSteps<TTransaction>(
  plan: BusPlan<TTransaction>,
  { jobs, holdsTimeout }: Pick<RunParts<TTransaction>, 'jobs' | 'holdsTimeout'>,
  methodsOf: (from: HandlerContext<TTransaction>) => MessageSender<TTransaction>,
): Steps<TTransaction> {
  const { storage, options, transactions } = plan
  const { clock } = options
  const cipher = cipherOf(options.encryption)
  const limits = valueLimits(options)
  const obstaclesOf = createObstacles(plan)
  const readSteps = async (store: StepStore<TTransaction>, id: string) =>
    Promise.all(
      (await store.read(id)).map(async (step) => ({
        ...step,
        value: step.value && (await cipher.decryptText('step', step.value, 'brief')),
      })),
    )
  /** The key is taken first: a missing one must not fail a step that has had its effects. */
  const load = async (store: StepStore<TTransaction>, { id }: Lease, context: HandlerContext) => ({
    key: executionOf(context).key ?? (await cipher.keyFor(context.tenantId, 'brief')),
    records: await readSteps(store, id),
  })
  const resume = async (
    writer: StepWriter,
    leased: HandlerContext,
    ...[given, handle, open, hasBusSends = writer === 'resumable', errors]: Parameters<Resume<TTransaction>>
  ): Promise<unknown> => {
    const { lease, stepHost, message: { group = defaultGroup } = {} } = executionOf(leased)
    const host = stepHost?.()
    const { steps: store } = storage.inbox
    if (store === undefined || lease === undefined) throw outdated()
    const ofWorkflow = writer === 'workflow' ? requireWorkflows(store, host) : undefined
    const context = given as MessageBusContext<TTransaction>
    const { unavailable, patience, onLate, ...obstacles } = obstaclesOf(lease.id, context)
    const onBusy = (isBusy: boolean): void => ofWorkflow?.attempts.setTimed(!isBusy)
    onBusy(true)
    const loaded = await load(store, lease, context).catch(unavailable)
    if (loaded instanceof RunEnd) return loaded.outcome()
    const run = new Run({ clock, context, isConcurrent: writer === 'workflow', patience, onLate, onBusy })
    const log = new StepLog(
      {
        ...{ store, lease, clock, group, context, key: loaded.key, open, unavailable },
        lendsTransactions: storage.supports.lentTransactions,
        // A wrapper that drops the option would be kept from its own messages.
        writer: host?.acceptsSteps === true ? writer : undefined,
        maxBytes: limits.total,
        onOutcome: run.expect.bind(run),
        onFinished: () => ofWorkflow?.attempts.restart(),
      },
      loaded.records,
    )
    const parts: RunParts<TTransaction> = {
      ...{ id: lease.id, context, run, log, clock, jobs, holdsTimeout, cipher, host, ...obstacles },
      workflows: store.workflows,
      stepsOf: (id) => readSteps(store, id),
      maxValueBytes: limits.each,
      contextOf: (name, transaction) => {
        const repeated = log.repeated.get(name)
        const step = stepContextOf(
          context,
          `(step ${String(repeated?.renewedBy ?? log.corrections)}:${name})`,
          transaction,
        )
        limitSends(lease.id, step, repeated)
        return step
      },
      enter(kind, step, work) {
        Object.assign(step, methodsOf(step))
        const frame = {
          bus: transactions,
          handler: context,
          context: step,
          sendsChildren: kind === 'children',
          hasBusSends,
        }
        const lent = open === undefined ? step.transaction : undefined
        return inStep(
          frame,
          () =>
            transactions.runHandler(plan, lent, () => work(step) as HandlerReturn) as ReturnType<typeof work>,
        ).finally(() => {
          closeSends(parts, step)
        })
      },
    }
    const runWith = (rules: StepRules<TTransaction>, methods: object): Promise<unknown> =>
      recordingCurrentStep(
        parts,
        rules,
        (step) => store.setCurrent?.(lease, step),
        run.handle(() => handle({ ...context, ...methods })),
      )
    if (ofWorkflow === undefined) {
      const rules = resumableRules(parts)
      return rules.conclude(runWith(rules, stepMethods(parts, rules)))
    }
    const all = {
      ...parts,
      ...ofWorkflow,
      errors,
      forgetTimerCalls: (ids: readonly string[]) => storage.inbox.forgetTimerCalls?.(ids),
    }
    const rules = workflowRules(all)
    const methods = {
      ...stepMethods(all, rules),
      receive: receiveMethod(all, namedCalls(all, rules)),
      ...latestProgress(all),
    }
    return rules.conclude(runWith(rules, methods))
  }
  return {
    entryOf: (context) => ({
      [resumeKeys.resumable]: resume.bind(undefined, 'resumable', context),
      [resumeKeys.workflow]: resume.bind(undefined, 'workflow', context),
    }),
  }
}

function outdated(): Error {
  return new InvalidOperationError(
    'expected an inbox that supports this kind of steps, found an older one; update the storage package, @litebus/inbox and @litebus/processing',
  )
}

function requireWorkflows<TTransaction>({ workflows }: StepStore<TTransaction>, host: StepHost | undefined) {
  if (workflows === undefined || host?.attempts === undefined) throw outdated()
  if (!host.acceptsSteps)
    throw new InvalidOperationError(
      'expected acceptsSteps on the handler that calls a workflow, found none; wrap it as { ...workflow, handle }',
    )
  return { workflows, attempts: host.attempts }
}

/** Each run repeats the calls of `reportProgress`. Only the last is written, so that progress does not move backwards. */
function latestProgress<TTransaction>({ run, context }: RunParts<TTransaction>): object {
  const { writeProgress: write } = executionOf(context)
  if (write === undefined) return {}
  const report = (text: string): void => {
    run.afterReplay(write.bind(undefined, text))
  }
  const reportProgress = (progress: unknown): void => {
    report(encodeProgress(progress))
  }
  return { reportProgress, [progressKey]: report }
}

/** A context that numbers its sends apart from those of the handler and of other steps. */
function stepContextOf<TTransaction>(
  context: MessageBusContext<TTransaction>,
  label: string,
  transaction: TTransaction | undefined,
): StepContext<TTransaction> {
  const from = { ...context, sent: new Map<string, number>(), handler: `${context.handler} ${label}` }
  const { key, sagaCause, rerun, failedSteps } = executionOf(context)
  startExecution(from, { key, sagaCause, rerun, failedSteps })
  return {
    ...from,
    ...(transaction !== undefined && { transaction }),
    stepId: idOfSend({ from, contractName: '', body: new Uint8Array(), sendKey: '' }),
  }
}
