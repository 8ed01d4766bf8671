import { ArgumentError, InvalidOperationError, uuidV7 } from '@litebus/core'
import type { MessageSummary, RerunCandidate, RerunStore } from '@litebus/core/adapter'
import { failurePrefix, sagaPrefix } from '@litebus/core/internal'
import { readRequest } from './arguments.ts'
import { operationsOf } from './operations.ts'
import { readOptions, type Context, type OperationsOptions } from './options.ts'
import { covering } from './partitions/coverage.ts'
import { describeGaps } from './selection/search-payloads.ts'
import { collect } from './selection/select-messages.ts'
import type { ActionApproval, ActionResult, MessageSelection } from './service-types.ts'
import { subjectOf } from './subject.ts'

/** Selects succeeded messages of the inbox, and says how they run again. */
export interface RerunRequest extends Omit<MessageSelection, 'error' | 'why'> {
  /** Gives the handlers a new `messageId`, so that all follow-ups are sent again. @defaultValue false */
  readonly asNew?: boolean | undefined
  /** Includes the messages that an earlier rerun has copied. @defaultValue false */
  readonly again?: boolean | undefined
  /** Leaves out a message if the newest one of its group and ordering key is not selected. @defaultValue false */
  readonly skipOvertaken?: boolean | undefined
}

/** Runs succeeded messages again. A user interface must require a permission of its own for this. */
export interface Reruns {
  /** Counts the messages that would run, and explains the consequences and the omissions. */
  preview(request: RerunRequest): Promise<ActionResult & { readonly countedAt: Date }>
  /**
   * Queues a copy of each message, oldest first. Without `again`, a repeated call continues with the remaining ones.
   *
   * @throws InvalidOperationError if the redrive guard refuses.
   */
  act(request: RerunRequest, approval: ActionApproval): Promise<ActionResult>
}

const omissions = {
  rerun: 'an earlier rerun has copied them. To include them, pass again (--again)',
  copy: 'they are the copies of an earlier rerun. Select their originals',
  unhandled: 'they were cancelled or forwarded, or are timers that fired over 7 days ago',
  internal: 'they are steps of sagas, or internal messages',
  overtaken: 'their ordering key has a newer message',
}

/** The plan for one store. */
interface Plan {
  readonly store: RerunStore
  /** Oldest first. */
  readonly batches: readonly (readonly string[])[]
  /** Whether a newer message of its key would not run after it. */
  readonly isOvertaken: (candidate: RerunCandidate) => boolean
  readonly counts: Readonly<Record<keyof typeof omissions | 'expired' | 'unreadable', number>>
}

/**
 * Creates the reruns of one service.
 *
 * @throws OptionsError naming every fault.
 */
export function createReruns(options: OperationsOptions): Reruns {
  const reruns = covering(readOptions(options), (context) => {
    const operations = operationsOf(context)
    return { ...operations, ...rerunsOf(context, () => operations.redriveRefusal()) }
  })
  return { preview: (request) => reruns.preview(request), act: (...given) => reruns.act(...given) }
}

function rerunsOf(context: Context, refusalOf: () => Promise<string | undefined>): Reruns {
  const prepare = async (given: RerunRequest, storedBy?: Date) => {
    const request = readRequest('rerun', given)
    const countedAt = storedBy ?? new Date((await context.timers?.state())?.now ?? context.clock.now())
    const planIn = (one: Context): Promise<Plan> => planOf(one, request, countedAt)
    const plans = (await context.partitioned?.each.all(planIn)) ?? [await planIn(context)]
    const count = plans.flatMap(({ batches }) => batches).reduce((sum, ids) => sum + ids.length, 0)
    return { request, plans, count, countedAt, notes: notesOf(request, plans, count) }
  }
  return {
    async preview(given) {
      const { count, countedAt, notes } = await prepare(given)
      const refusal = await refusalOf()
      return {
        count,
        countedAt,
        notes: refusal === undefined ? notes : [...notes, `It would be refused: ${refusal}.`],
      }
    },
    async act(given, approval) {
      const { actor, reason, limit = Infinity, storedBy } = readRequest('approval', approval)
      const refusal = await refusalOf()
      if (refusal !== undefined) throw new InvalidOperationError(`${refusal}. Nothing was changed`)
      const { request, plans, notes } = await prepare(given, storedBy)
      const { asNew = false, again = false, skipOvertaken = false } = request
      const rerunId = uuidV7()
      const note = { actor, reason, subject: subjectOf(request), actionId: rerunId }
      let count = 0
      for (const { store, batches, isOvertaken } of plans)
        for (const planned of batches) {
          if (count === limit) break
          // A key may have got a message since the plan.
          const ids = skipOvertaken
            ? (await store.examine(planned)).flatMap((one) => (isOvertaken(one) ? [] : one.id))
            : planned
          count += await store.queue(ids.slice(0, limit - count), { rerunId, asNew, again }, note)
        }
      return { count, notes }
    },
  }
}

async function planOf(context: Context, request: RerunRequest, countedAt: Date): Promise<Plan> {
  const { work, reruns: store } = context.store
  if (work === undefined || store === undefined)
    throw new InvalidOperationError(
      'expected a storage that supports reruns, found an older one: update its package',
    )
  const { ids, group, contract, orderingKey, payload, again = false, skipOvertaken = false } = request
  if ((ids ?? group ?? contract) === undefined)
    throw new ArgumentError(
      'expected ids, a group or a contract for a rerun, found none: name the handlers that were faulty',
    )
  // What succeeds after the plan has not been approved.
  const handledBefore = new Date(
    Math.min(request.handledBefore?.getTime() ?? Infinity, countedAt.getTime() + 1),
  )
  const selection = { ...request, state: 'succeeded', handledBefore } as const
  const subscriptions = (await context.storage.subscriptions?.list()) ?? []
  const sagas = new Set(
    subscriptions.flatMap((one) => (one.contract.startsWith(sagaPrefix) ? one.group : [])),
  )
  const counts = { rerun: 0, copy: 0, unhandled: 0, internal: 0, overtaken: 0, expired: 0, unreadable: 0 }
  const isRepeatable = ({ group: name, contractName }: MessageSummary): boolean => {
    const isInternal =
      sagas.has(name) || (contractName.startsWith('litebus.') && !contractName.startsWith(failurePrefix))
    counts.internal += Number(isInternal)
    return !isInternal
  }
  const found = await collect({ ...context, work, contracts: [] }, 'inbox', selection, isRepeatable)
  const runnable: RerunCandidate[][] = []
  for (const batch of found.batches.toReversed())
    runnable.push(
      (await store.examine(batch)).filter(({ kind }) => {
        if (kind === 'handled' || (kind === 'rerun' && again)) return true
        counts[kind] += 1
        return false
      }),
    )
  const selected = new Set(runnable.flat().map(({ id }) => id))
  const isOvertaken: Plan['isOvertaken'] = ({ id, lastOfKey = id }) => !selected.has(lastOfKey)
  counts.overtaken = runnable.flat().filter(isOvertaken).length
  counts.unreadable = found.unreadable
  // These are deleted with the payload.
  if ((group ?? orderingKey ?? payload ?? request.encryptionKey) !== undefined)
    counts.expired = await store.countExpired({
      ...selection,
      group: undefined,
      orderingKey: undefined,
      encryptionKey: undefined,
    })
  const batches = runnable.map((batch) =>
    batch.flatMap((one) => (skipOvertaken && isOvertaken(one) ? [] : one.id)),
  )
  return { store, batches, isOvertaken, counts }
}

function notesOf(
  { asNew = false, skipOvertaken = false, group, ids }: RerunRequest,
  plans: readonly Plan[],
  count: number,
): string[] {
  const sum = (name: keyof Plan['counts']): number => plans.reduce((all, { counts }) => all + counts[name], 0)
  const consequences = [
    'The handlers run again with rerunId in their context. Their earlier effects are not undone.',
    (group ?? ids) === undefined &&
      'This includes every handler group of the contract. To run one, select its group.',
    asNew
      ? 'The handlers see a new messageId, so all their follow-ups and timers are sent again.'
      : 'As in a retry, a follow-up is sent again only if it is new, is a unique job, or has changed and has no sendKey. A repeated call for a timer changes nothing, even with another time or payload, unless a rerun has changed that timer since, or a transactional handler first made it with a release of LiteBus without reruns. To send all again, pass asNew (--as-new).',
    `A resumable handler repeats all its steps and sleeps, with ${asNew ? 'a new' : 'the same'} stepId. Its child jobs run again as new messages, without rerunId, and send all their follow-ups again.`,
    !skipOvertaken &&
      sum('overtaken') > 0 &&
      `Messages that run after a newer one of their ordering key: ${String(sum('overtaken'))}. If their handler overwrites data, pass skipOvertaken (--skip-overtaken).`,
    'Sagas keep their state, and get no second report of a job. A copy that fails causes no failureOf reaction, and its dead letter blocks no key.',
  ]
  return [
    ...(count > 0 ? consequences : []),
    ...(Object.keys(omissions) as (keyof typeof omissions)[]).map(
      (name) =>
        sum(name) > 0 &&
        (name !== 'overtaken' || skipOvertaken) &&
        `${String(sum(name))} left out: ${omissions[name]}.`,
    ),
    sum('expired') > 0 &&
      `Up to ${String(sum('expired'))} left out: retention or erasure has deleted their payloads.`,
    ...describeGaps({ expired: 0, unreadable: sum('unreadable') }),
  ].filter((note) => note !== false)
}
