import type { Hold, MessageSummary, LiveInstance, StepRecord, WorkItem } from '@litebus/core/adapter'
import {
  sqlRequests,
  pausedContractsOf,
  pauseOf,
  describeTenantLimits,
  limitKeyOf,
  limitOfTenant,
} from '@litebus/core/internal'
import { describeLimit, holdWaitOf, ticketWaitOf } from './limit-waits.ts'
import { outageWaitOf } from './outage-waits.ts'
import { describeDeadLetter, describeSetAside } from './repairs.ts'
import {
  canComplete,
  canHandle,
  describePause,
  holdsOf,
  isServedBy,
  overdueMs,
  processorsOf,
  skipsDeadLetters,
  standstillMs,
  type Situation,
} from './situation.ts'
import { heldWaitOf, stepWaitOf } from './step-waits.ts'

/** Why a message has not succeeded yet. */
export interface WaitReason {
  /** The reason, for programs. */
  readonly code:
    'deadLettered' | 'blocked' | 'paused' | 'noWorker' | 'behind' | 'retry' | 'delayed' | 'running' | 'queued'
  /** Narrows the code: `setAside` for `deadLettered`, `noHandler` for `noWorker`, `saga` for `delayed`, and the others for `queued`. */
  readonly detail?:
    'setAside' | 'noHandler' | 'saga' | 'limited' | 'tenantLimited' | 'noBroker' | 'noKey' | 'unclaimed'
  /** Tells apart the deliberate holds that share a `code` and `detail`. Later releases may add values. */
  readonly hold?: NonNullable<Hold['kind']> | 'backlog'
  /** The reason as a sentence. */
  readonly text: string
  /** What to do. Present exactly if the message is stalled: it is due, and not expected to finish without help. */
  readonly remedy?: string
  /** For `blocked` and `behind`, the earlier message of its ordering key, or the child job that is set aside. */
  readonly waitsFor?: MessageSummary
  /** For `noHandler`: whether the group handles another version of the contract, and so cannot be unsubscribed. */
  readonly handlesOtherVersion?: boolean
  /** For `setAside`: set if an operator has skipped the dead letter. A redrive then takes it only by its id. */
  readonly isSkipped?: true
  /** For `limited` and `tenantLimited` in the inbox: the group whose limits are in the way, and whether a hold is. */
  readonly limit?: { readonly group: string; readonly isHeld?: true }
  /** For `noKey`, the missing key. */
  readonly encryptionKey?: string
  /** For `running`, the instance. The times are known once it has reported them, within 15 seconds. */
  readonly runsOn?: {
    readonly instanceId: string
    readonly host: string
    readonly since?: Date
    readonly deadline?: Date
  }
}

/**
 * Applies the rules of leasing to a message. Reasons that need an operator come before those that end by themselves. With its
 * `steps`, the reason of a workflow also tells an outage from other failures.
 */
export async function reasonOf(
  item: WorkItem,
  situation: Situation,
  steps: readonly StepRecord[] = [],
): Promise<WaitReason | undefined> {
  const { message, letter, predecessor } = item
  const { axis, group, state, dueAt, contractName, contractVersion } = message
  if (state === 'succeeded') return undefined
  if (state === 'parked')
    return item.isSetAside === true
      ? {
          code: 'deadLettered',
          detail: 'setAside',
          text: describeSetAside(message),
        }
      : { code: 'deadLettered', text: describeDeadLetter(message) }
  const behind: WaitReason | undefined = predecessor && {
    code: 'behind',
    text: 'It waits for an earlier message of its ordering key.',
    waitsFor: predecessor,
  }
  if (state === 'leased') {
    const running = runningReason(item, situation)
    if (running.runsOn?.since !== undefined) return running
    // A worker leases such a message each time that it asks for the key again.
    const noKey = missingKeyReason(item, situation.instances)
    if (noKey?.remedy !== undefined) return noKey
    // A run of a key is leased together, but only a batch handler starts it together.
    return predecessor?.state === 'leased' ? behind : running
  }
  if (item.setAsideChild !== undefined)
    return {
      code: 'blocked',
      text: 'It waits for a child job that an operator has cancelled.',
      remedy: `Decide whether the child ${item.setAsideChild.id} is still wanted, as "Restart a hung child" in the manual explains. If it is, redrive it. If you purge it, the workflow continues without its result.`,
      waitsFor: item.setAsideChild,
    }
  // Such a message is hardly ever due, since each turn ends with another delay.
  const isDeferred = processorsOf(situation.instances, message).some(({ deferred }) =>
    deferred?.includes(message.id),
  )
  const isDue = dueAt === undefined || (item.readyMs ?? situation.now - dueAt.getTime()) >= 0
  const stalled = (reason: WaitReason, remedy: string): WaitReason =>
    isDue || isDeferred ? { ...reason, remedy } : reason
  if (letter !== undefined && !skipsDeadLetters(situation.instances, message))
    return stalled(
      {
        code: 'blocked',
        text: 'A dead letter blocks its ordering key. Redrive, skip or purge that message.',
        waitsFor: letter,
      },
      `Resolve the dead letter ${letter.id}.`,
    )
  const pause =
    (axis === 'inbox' ? pauseOf(situation.pauses, group) : undefined) ??
    situation.pauses.find((one) => pausedContractsOf([one], axis).includes(contractName))
  if (pause !== undefined)
    return stalled({ code: 'paused', text: describePause(pause) }, 'Resume the handlers.')
  const serving = situation.instances.filter(
    (one) => isServedBy(one, axis, group) || processorsOf([one], message).length > 0,
  )
  if (serving.length === 0 && !(await situation.hasProcessor(axis, group)))
    return stalled(
      {
        code: 'noWorker',
        text: `No running instance has ${axis === 'inbox' ? `the handler group ${group}` : 'a relay'}.`,
      },
      'Start the service. If its messages are no longer wanted, cancel or purge them.',
    )
  const able = serving.filter(
    (one) => axis === 'outbox' || canComplete(one, group, contractName, contractVersion),
  )
  const handlesOtherVersion = serving.some((one) => canHandle(one, group, contractName))
  if (serving.length > 0 && able.length === 0)
    return stalled(
      {
        code: 'noWorker',
        detail: 'noHandler',
        ...(handlesOtherVersion && { handlesOtherVersion }),
        text: `No running instance has a handler for ${contractName} version ${String(contractVersion)}.`,
      },
      group === sqlRequests.group
        ? `Deploy a release that lists ${contractName.slice(sqlRequests.prefix.length)} in fromSql, in this version or with an upcast. If the call of enqueue is wrong, correct it, and cancel its requests.`
        : handlesOtherVersion
          ? `Deploy a release with a handler or upcaster for this version. If each message is also sent in a version that is handled, drop this one: list { name: ${JSON.stringify(contractName)}, version: ${String(contractVersion)} } in ignoreVersions.`
          : 'Deploy a release that handles it. If the handler is gone for good, unsubscribe the group from the contract, and list the contract in ignore.',
    )
  if (axis === 'outbox' && able.length > 0 && able.every((one) => lacksBroker(one, message)))
    return stalled(
      { code: 'queued', detail: 'noBroker', text: 'No relay can reach the broker.' },
      'Restore the connection to the broker; the logs of the instances name the error.',
    )
  if (behind !== undefined) return behind
  const noKey = missingKeyReason(item, able)
  if (noKey !== undefined) return noKey
  if (isDeferred)
    return {
      code: 'queued',
      detail: axis === 'outbox' ? 'noBroker' : 'unclaimed',
      text: `It keeps being put back, because ${axis === 'outbox' ? 'its destination is missing, full or forbidden, or it cannot be routed' : 'its worker cannot start it'}.`,
      remedy: 'Check the logs of the instances, which name the cause.',
    }
  const hold = processorsOf(able, message)
    .flatMap(holdsOf)
    .find(({ id, attempts }) => id === message.id && attempts === message.attempts)
  if (hold !== undefined)
    return {
      code: 'delayed',
      detail: hold.detail ?? 'saga',
      ...(hold.kind !== undefined && { hold: hold.kind }),
      text: hold.text,
      ...(situation.now - message.createdAt.getTime() > overdueMs && { remedy: hold.remedy }),
    }
  const limited = await (isDue ? holdWaitOf : ticketWaitOf)(message, situation)
  if (limited !== undefined) return { code: 'queued', detail: 'limited', ...limited }
  const heldWait = heldWaitOf(message, situation)
  if (isDue) {
    const ready = readyReason(item, able, situation.now)
    // A workflow with a held wait is due every second, to ask again.
    return ready.detail === undefined ? { ...ready, ...heldWait } : ready
  }
  if (heldWait !== undefined) return { code: 'delayed', ...heldWait }
  const outage = outageWaitOf(message, steps)
  if (outage !== undefined) return { code: state === 'retryScheduled' ? 'retry' : 'delayed', text: outage }
  const wait = stepWaitOf(message)
  if (message.step !== undefined && wait !== undefined) {
    const { name, until } = message.step
    return {
      code: 'delayed',
      text: `Its step "${name}" ${wait}${until ? ` until ${until.toISOString()}` : ''}.`,
    }
  }
  // A hold is not stored, and the instance that knows of it may not have reported yet.
  if (item.workflow !== undefined && state !== 'retryScheduled')
    return {
      code: 'delayed',
      detail: 'unclaimed',
      text: `Its workflow is put back until ${dueAt.toISOString()}. It may be held, for example because its function has changed. An instance reports a hold within 15 seconds of a run.`,
    }
  return state === 'retryScheduled'
    ? { code: 'retry', text: `Its last attempt failed. The next one is due at ${dueAt.toISOString()}.` }
    : {
        code: 'delayed',
        text: `It is delayed until ${dueAt.toISOString()}${axis === 'inbox' ? ' by its sender or handler' : ', by its sender or because the broker is unavailable or has lost its stream'}.`,
      }
}

/** Only the message that a worker has reported gets a remedy. */
function missingKeyReason(item: WorkItem, instances: readonly LiveInstance[]): WaitReason | undefined {
  const { message } = item
  const missing = processorsOf(instances, message).flatMap(({ missingKeys = [] }) => missingKeys)
  const reported = missing.find(({ messageId }) => messageId === message.id)
  const { keyId } = reported ?? missing.find((one) => one.keyId === item.keyId) ?? {}
  if (keyId === undefined) return undefined
  return {
    code: 'queued',
    detail: 'noKey',
    encryptionKey: keyId,
    text: `It waits for the encryption key ${keyId}.`,
    ...(reported && {
      remedy:
        'Give all instances that key, or restore its provider. If the key is gone for good, erase what needs it.',
    }),
  }
}

/** How long handlers may run before they seem to hang. A long timeout declares a long job. */
function hangThresholdMs(runs: readonly { readonly timeoutMs?: number | undefined }[]): number {
  return runs.reduce((most, { timeoutMs = 0 }) => Math.max(most, timeoutMs / 2), standstillMs)
}

function lacksBroker(instance: LiveInstance, message: MessageSummary): boolean {
  return (
    instance.downParts?.some(({ name }) => name === 'transport') === true ||
    processorsOf([instance], message).some(({ waitsFor }) => waitsFor === 'broker')
  )
}

function runningReason({ message, owner }: WorkItem, { instances }: Situation): WaitReason {
  const processor = processorsOf(instances, message).find((one) => one.owner === owner)
  if (processor === undefined) return { code: 'running', text: 'A worker has leased it.' }
  const { id: instanceId, host = instanceId, seenAt } = processor.instance
  const run = processor.running.find(({ id }) => id === message.id)
  if (run === undefined)
    return {
      code: 'running',
      text: `A worker on ${host} has leased it. It may not have started yet.`,
      runsOn: { instanceId, host },
    }
  const since = new Date(seenAt.getTime() - run.elapsedMs)
  const deadline = run.timeoutMs === undefined ? undefined : new Date(since.getTime() + run.timeoutMs)
  return {
    code: 'running',
    text: `It has been running on ${host} since ${since.toISOString()}${deadline === undefined ? '' : `, and times out at ${deadline.toISOString()}`}.`,
    runsOn: { instanceId, host, since, ...(deadline && { deadline }) },
    ...(run.elapsedMs > hangThresholdMs([run]) && { remedy: 'If its handler hangs, cancel the message.' }),
  }
}

/** No rule holds the message back, so it is judged by the progress of those who could take it. */
function readyReason(
  { message, readyMs = 0 }: WorkItem,
  able: readonly LiveInstance[],
  now: number,
): WaitReason {
  const processors = processorsOf(able, message)
  const idleMs = Math.min(readyMs, ...processors.map(({ progressAgoMs }) => progressAgoMs))
  const [limit] = processors.flatMap(({ waitsFor, ...report }) =>
    waitsFor === 'concurrency' || waitsFor === 'globalConcurrency' || waitsFor === 'rateLimit'
      ? { ...report, waitsFor }
      : [],
  )
  const ofGroup = message.axis === 'inbox' && { limit: { group: message.group } }
  if (limit !== undefined)
    return {
      code: 'queued',
      detail: 'limited',
      ...ofGroup,
      text:
        limit.waitsForSuspects === true
          ? 'It is due, and waits while messages that may have crashed a process run one at a time.'
          : `It is due, and waits because its group has reached its ${describeLimit(limit.waitsFor, limit.limits) ?? limit.waitsFor}.`,
      ...(idleMs >
        hangThresholdMs(processors.flatMap(({ running }) => running)) +
          (limit.limits.rateLimit?.perMs ?? 0) && {
        remedy:
          'The group has started nothing for over five minutes. Cancel the running messages that hang, or raise the limit.',
      }),
    }
  const [ofTenant] = processors.flatMap(({ waitsFor, limits }) => {
    if (waitsFor !== 'tenantLimits' || limitKeyOf(message) === '') return []
    const limit = limitOfTenant(limits.tenantLimits, limitKeyOf(message))
    if (limits.hasPlans === true)
      return 'that of its plan, or the common one until the lookup of that plan has succeeded'
    return limit ? describeTenantLimits(limit).join(', ') : []
  })
  // Never a stall: tokens come by themselves, and a handler that hangs in a slot is reported as running.
  if (ofTenant !== undefined)
    return {
      code: 'queued',
      detail: 'tenantLimited',
      ...ofGroup,
      text: `It is due, and waits for its turn within the limit of its ${message.limitKey === undefined ? 'tenant' : `key ${message.limitKey}`}: ${ofTenant}.`,
    }
  // The next message of a key takes its place in the line when the previous one starts.
  const mayFollowRun =
    message.orderingKey !== undefined && processors.some(({ running }) => running.length > 0)
  const isPassedOver =
    processors.length > 0 &&
    processors.every(
      ({ caughtUpAgoMs = Infinity, instance }) =>
        readyMs - (now - instance.seenAt.getTime()) - caughtUpAgoMs > overdueMs,
    )
  // Without reports, a long line cannot be told from one that stands still.
  const idleLimitMs = processors.length > 0 ? overdueMs : standstillMs
  if (!mayFollowRun && (isPassedOver || idleMs > idleLimitMs))
    return {
      code: 'queued',
      detail: 'unclaimed',
      text: `It has been ready for ${String(Math.round(readyMs / 1000))} seconds, and no worker has taken it.`,
      remedy:
        'Check the logs and the tenants and contracts options of the workers, and look for long database transactions.',
    }
  return {
    code: 'queued',
    text: `It is due, and waits for its turn${message.priority === undefined ? '' : ` at ${message.priority} priority`}.`,
  }
}
