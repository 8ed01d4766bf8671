/* Connects the workflows that have `keys` with one store. `key-router.ts` in `@litebus/core` has the rule. */
import { postpone, reject, retry, type HandlerContext, type HandlerResult } from '@litebus/core'
import { createLogThrottle, type RowKind } from '@litebus/core/adapter'
import {
  createKeyRouter,
  defaultGroup,
  executionOf,
  isolateLogger,
  sqlRequests,
  type KeyFault,
  type KeyRouter,
} from '@litebus/core/internal'
import { cipherOf } from '@litebus/processing/internal'
import type { Feature } from '../../../background/feature.ts'
import type { Task } from '../../../background/tasks.ts'
import { valuesOf, type BusPlan } from '../../../plan/plan.ts'
import type { Subscriptions } from '../../../subscriptions/subscriptions.ts'
import { signalStorer } from '../calls/send-signal.ts'
import { keyPlansOf, type KeyPlan } from './key-plan.ts'
import { createKeyReader } from './read-keys.ts'

const prunedPerRun = 1000

/** For this long, an event waits for an earlier request from SQL without using its attempts. */
const requestWaitMs = 60_000

/** The business keys of the workflows of one store. */
export interface WorkflowKeys<TTransaction> extends Feature<TTransaction> {
  /** Handles an event of `cancelOn` or `signalOn`. */
  readonly deliver: (context: HandlerContext) => Promise<HandlerResult>
  /** Applies the events of a job before its run. A result ends the attempt. Undefined for a workflow without `keys`. */
  readonly prepare: (context: HandlerContext) => Promise<HandlerResult> | undefined
  /** Indexes the jobs of a contract that have been stored so far, if this process has their workflow. */
  readonly catchUp: (contractName: string) => Promise<void>
}

/** Creates the keys of one store. */
export function createWorkflowKeys<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
): WorkflowKeys<TTransaction> {
  const workflows = keyPlansOf(plan.options).map((one) => ({
    ...one,
    router: routerOf(one, plan, subscriptions),
  }))
  const rowOf = (context: HandlerContext) => {
    const { lease, message: { group = defaultGroup } = {} } = executionOf(context)
    return { group, id: lease?.id ?? '', sequence: Number(lease?.sequence) }
  }
  return {
    async deliver(context) {
      const { group, ...row } = rowOf(context)
      const workflow = workflows.find(({ eventGroup }) => eventGroup === group)
      const fault = await workflow?.router.deliver(row, context.signal)
      const ageMs = plan.options.clock.now() - Number(context.createdAt)
      return fault?.code === 'JOB_REQUESTED' && ageMs < requestWaitMs
        ? postpone({ afterMs: 250 })
        : resultOf(fault)
    },
    prepare(context) {
      const { group, id } = rowOf(context)
      return workflows
        .find((one) => one.group === group && one.contractName === context.contract.name)
        ?.router.prepare(id)
        .then(resultOf)
    },
    async catchUp(contractName) {
      for (const { router } of workflows.filter((one) => one.contractName === contractName)) {
        await subscriptions.refresh()
        await router.catchUp()
      }
    },
    // A run learns of a cancellation through its lease, also if its contract is no job.
    workerOptions: ({ name, options }) =>
      workflows.some(({ group }) => group === name) && !('leaseCheckMs' in options)
        ? { leaseCheckMs: 1000 }
        : {},
    tasks: workflows.length === 0 || plan.options.sendOnly ? [] : tasksOf(workflows, plan),
  }
}

function resultOf(fault: KeyFault | undefined): HandlerResult {
  return fault && (fault.isLasting ? reject : retry)({ code: fault.code, reason: fault.reason })
}

function routerOf<TTransaction>(
  { contractName, group, eventGroup, rules }: KeyPlan,
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
): KeyRouter {
  const { options, storage } = plan
  const { inbox } = storage
  const cipher = cipherOf(options.encryption)
  const readKeys = createKeyReader(rules, cipher, inbox.steps.workflows.lifetime)
  const store = signalStorer(plan)
  const throttle = createLogThrottle(options.clock)
  const events = valuesOf(
    rules.filter(({ role }) => role !== 'job').map(({ contract }) => contract),
    'name',
  )
  /** While a handler moves, its rows are also in its former groups. */
  const kindsOf = (name: string, own: string): RowKind[] => {
    const former = subscriptions.views.get(name)?.groupsOf(subscriptions.lineageOf(name, own)) ?? []
    return [...new Set([own, ...former])].map((one) => ({ group: one, contractName: name }))
  }
  return createKeyRouter({
    inbox,
    jobName: contractName,
    name: () => `${subscriptions.lineageOf(contractName, group)} ${contractName}`,
    isFromSql: (name) => subscriptions.views.has(sqlRequests.prefix + name),
    kindsOf: (side) =>
      side === 'jobs' ? kindsOf(contractName, group) : events.flatMap((name) => kindsOf(name, eventGroup)),
    async keysOf(message, side) {
      const keys = await readKeys(message, side)
      if ('reason' in keys && keys.isLasting && side === 'jobs' && throttle(contractName) > 0)
        isolateLogger(options.logger).warn(
          'a job has no valid keys, so no event reaches it, and it becomes a dead letter when it runs: correct the option keys of its workflow',
          { contractName, messageId: message.id },
        )
      return keys
    },
    async signalOf(event) {
      const { body } = (await cipher.decryptMessage(event, 'brief')) ?? event
      return store({ ...event, body })
    },
  })
}

function tasksOf<TTransaction>(
  workflows: readonly (KeyPlan & { readonly router: KeyRouter })[],
  { storage }: BusPlan<TTransaction>,
): Task[] {
  const forEach = (method: 'catchUp' | 'sweep') => async (): Promise<void> => {
    for (const { router } of workflows) await router[method]()
  }
  let pruned: string | undefined
  return [
    // Operators can find a job by its key before it has run.
    { name: 'reading the keys of new jobs', everyMs: 5000, run: forEach('catchUp') },
    {
      name: 'looking for jobs without keys',
      everyMs: 600_000,
      skipsDrain: true,
      run: (once) =>
        once(JSON.stringify(['job keys', workflows.map(({ eventGroup }) => eventGroup)]), forEach('sweep')),
    },
    {
      name: 'retention',
      everyMs: 600_000,
      warns: { table: 'job keys' },
      async run(once) {
        const result = await once('pruning job keys', async () => {
          pruned = await storage.inbox.jobs.keys.prune(pruned, prunedPerRun)
        })
        return result?.isOwn === true && pruned !== undefined
      },
    },
  ]
}
