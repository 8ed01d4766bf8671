/* Loads the steps of a message, and assembles the run of its workflow. */
import {
  InvalidOperationError,
  type HandlerContext,
  type HandlerReturn,
  type MessageBusContext,
  type MessageSender,
} from '@litebus/core'
import { idOfSend, type Lease, type WorkflowStore } from '@litebus/core/adapter'
import { cipherOf, defaultGroup, executionOf, startExecution, type StepHost } from '@litebus/core/internal'
import { progressKey } from '../../compat/index.ts'
import type { BusPlan } from '../../plan/plan.ts'
import type { CompleteSteps } from '../../plan/storage.ts'
import { inStep } from '../../send/step-sends.ts'
import { encodeProgress, valueLimits } from '../job-values.ts'
import { namedCalls, runFunction } from './methods.ts'
import { createObstacles } from './obstacles.ts'
import { receiveMethod } from './receive.ts'
import { closeSends, limitSends } from './reruns.ts'
import { RunEnd } from './run-end.ts'
import type { RunParts, Steps } from './run-parts.ts'
import { Run } from './run.ts'
import { StepLog } from './step-log.ts'
import type { StepContext } from './types.ts'
import { workflowRules } from './workflow-rules.ts'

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
  const readSteps = async (store: CompleteSteps<TTransaction>, id: string) =>
    Promise.all(
      (await store.read(id)).map(async (step) => ({
        ...step,
        value: step.value && (await cipher.decryptText('step', step.value, 'brief')),
      })),
    )
  /** The key is taken first: a missing one must not fail a step that has had its effects. */
  const load = async (store: CompleteSteps<TTransaction>, { id }: Lease, context: HandlerContext) => ({
    key: executionOf(context).key ?? (await cipher.keyFor(context.tenantId, 'brief')),
    records: await readSteps(store, id),
  })
  const startRun: Steps<TTransaction>['startRun'] = async (given, { writer, open, hasBusSends }) => {
    const { lease, stepHost, message: { group = defaultGroup } = {} } = executionOf(given)
    const host = stepHost?.()
    const { steps: store } = storage
    if (store === undefined || lease === undefined) throw outdated()
    const ofWorkflow = writer === 'workflow' ? requireWorkflows(store, host) : undefined
    const context = given as MessageBusContext<TTransaction>
    const { unavailable, grace, onLate, ...obstacles } = obstaclesOf(lease.id, context)
    const onBusy = (isBusy: boolean): void => ofWorkflow?.attempts.setTimed(!isBusy)
    onBusy(true)
    const loaded = await load(store, lease, context).catch(unavailable)
    if (loaded instanceof RunEnd) return loaded
    const run = new Run({ clock, context, isConcurrent: writer === 'workflow', grace, onLate, onBusy })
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
      setCurrent: (step) => store.setCurrent(lease, step),
      forgetTimerCalls: store.forgetTimerCalls,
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
    return parts
  }
  const runWorkflow: Steps<TTransaction>['runWorkflow'] = async (context, workflow) => {
    const { handle, open, hasBusSends = false, errors } = workflow
    const started = await startRun(context, { writer: 'workflow', open, hasBusSends })
    if (started instanceof RunEnd) return started.outcome()
    const parts = {
      ...started,
      ...requireWorkflows(started, started.host),
      errors,
    }
    const rules = workflowRules(parts)
    return runFunction(parts, rules, handle, {
      receive: receiveMethod(parts, namedCalls(parts, rules)),
      ...latestProgress(parts),
    })
  }
  return { startRun, runWorkflow }
}

function outdated(): Error {
  return new InvalidOperationError(
    'expected an inbox that supports this kind of steps, found an older one; update the storage package, @litebus/inbox and @litebus/processing',
  )
}

function requireWorkflows<TTransaction>(
  { workflows }: { readonly workflows?: WorkflowStore<TTransaction> | undefined },
  host: StepHost | undefined,
) {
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
