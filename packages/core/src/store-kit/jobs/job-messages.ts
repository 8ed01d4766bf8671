/* The messages that a store writes when a row ends: the reactions of `failureOf`, and the reports to a saga. */
import { failureBody, failurePrefix } from '../../api/jobs/failure-of.ts'
import { lostSignalPrefix, payloadOfSignal } from '../../api/jobs/lost-signals.ts'
import { defaultGroup } from '../../api/messages/group-copy.ts'
import type { NewMessage, StoredMessage } from '../../api/messages/new-message.ts'
import { repeatedStart, sagaPrefix, type JobReport } from '../../api/sagas/saga-rules.ts'
import type { FailureRecord } from '../../ports/queue/lease.ts'
import type { SagaKey } from '../../ports/features/saga-store.ts'
import type { GroupSubscription } from '../../ports/runtime/service-store.ts'
import type { SignalRecord } from '../../ports/features/workflow-store.ts'
import { liteBusNamespace } from '../../util/ids/deterministic-ids.ts'
import { uuidV5 } from '../../util/ids/uuid.ts'
import { definedOptions } from '../../util/options/defined-options.ts'
import { timerOrderingKey } from '../stores/timer-ordering-key.ts'
import { cancelledByOperator } from '../stores/work-rules.ts'

/** A message that lacks only its id. */
export interface CausedMessage {
  /** The text from which `idSeries` derives its id. */
  readonly cause: string
  /** The message. */
  readonly message: Omit<NewMessage, 'id'>
}

/** A message that has just become a dead letter. */
interface FailedRow {
  /** The message. */
  readonly message: StoredMessage
  /** The attempts that it has used. */
  readonly attempts: number
  /** Its last failure. */
  readonly failure: FailureRecord | undefined
}

/** What ties a job to the saga instance that has sent it. */
export interface SagaJob extends SagaKey {
  /** The id of the instance. */
  readonly instanceId: string
  /** The id that `send` has returned. It stays the same when the job moves. */
  readonly messageId: string
}

/** How a job has ended. A job that was cancelled or purged has neither a result nor a failure. */
interface JobEnd {
  /** The result of a success. It is empty if the handler has returned none. */
  readonly result?: string | undefined
  /** The version of that result. */
  readonly resultVersion?: number | undefined
  /** The last failure of a dead letter. */
  readonly failure?: FailureRecord | undefined
}

/** The name of the contract whose handlers react to the dead letters of a contract. */
export function failureContractOf(contractName: string): string {
  return failurePrefix + contractName
}

/**
 * Whether a new dead letter lets its ordering key continue. That is so for the run of a timer, whose key only prevents an
 * overlap, and for a start that a saga has refused as a repetition.
 */
export function blocksNoKey({ message, failure }: FailedRow): boolean {
  const { contractName, topic, orderingKey, rerunId } = message
  const isOfTimer = topic !== undefined && orderingKey === timerOrderingKey(contractName, topic)
  return isOfTimer || (rerunId === undefined && isRepeatedStart(failure))
}

/**
 * One message for each handler of `failureOf`; while a handler moves, for its newer group.
 *
 * @param subscribers - The subscriptions to {@link failureContractOf} with their lineages, the oldest first.
 */
export function reactionsTo(
  { message, attempts, failure: last }: FailedRow,
  subscribers: readonly GroupSubscription[],
): readonly CausedMessage[] {
  const failure = reported(last)
  if (
    failure === undefined ||
    message.rerunId !== undefined ||
    isRepeatedStart(last) ||
    subscribers.length === 0
  )
    return []
  const {
    originalId: messageId = message.id,
    contractVersion,
    tenantId,
    trace,
    headers,
    sagaInstance,
  } = message
  const facts = {
    messageId,
    orderingKey: message.orderingKey,
    group: message.group ?? defaultGroup,
    attempts,
    failure,
  }
  const body = failureBody(facts, message.body)
  const groups = new Map(subscribers.map(({ group, lineage = group }) => [lineage, group]))
  return [...groups].map(([lineage, group]) => ({
    cause: `failure ${messageId} ${lineage}`,
    message: definedOptions<CausedMessage['message']>({
      ...{
        contractName: failureContractOf(message.contractName),
        contractVersion,
        body,
        tenantId,
        trace,
        headers,
      },
      group: group === defaultGroup ? undefined : group,
      lineage: lineage === group ? undefined : lineage,
      correlationId: message.correlationId ?? message.sourceId ?? messageId,
      causationId: messageId,
      sagaInstance,
      sagaRequests: message.sagaRequests,
      ...(group === sagaInstance?.saga && { orderingKey: sagaInstance.key, hasSagaKey: true }),
    }),
  }))
}

/** The message that tells a saga instance of the end of its job. */
export function reportTo(job: SagaJob, message: StoredMessage, end: JobEnd): CausedMessage {
  const { saga, key, tenantId, instanceId, messageId } = job
  const { contractName, contractVersion, correlationId, sagaRequests, trace, headers, orderingKey } = message
  const { result, resultVersion } = end
  const report: JobReport = {
    instanceId,
    messageId,
    orderingKey,
    result,
    resultVersion,
    failure: reported(end.failure),
  }
  return {
    cause: `job ${messageId}`,
    message: definedOptions<CausedMessage['message']>({
      ...{ contractVersion, tenantId, correlationId, sagaRequests, trace, headers },
      contractName: `${sagaPrefix}${saga}:${contractName}`,
      body: failureBody(report, message.body),
      group: saga,
      orderingKey: key,
      causationId: messageId,
    }),
  }
}

/** The message that stands for a signal which a job has not received. The store makes it a dead letter at once. */
export function lostSignalOf(job: StoredMessage, { position, name, value }: SignalRecord): NewMessage {
  const { id, tenantId, group, correlationId = job.sourceId ?? id } = job
  return definedOptions<NewMessage>({
    ...{ tenantId, group, correlationId, causationId: id },
    id: uuidV5(liteBusNamespace, JSON.stringify(['lost signal', id, position])),
    contractName: lostSignalPrefix + name,
    contractVersion: 1,
    body: value.startsWith('{') ? payloadOfSignal(value) : Buffer.from(value),
  })
}

/** Whether an inbox row is a message for a saga that has not got its business key yet. Timeouts and reports always have it. */
export function lacksSagaKey({
  hasSagaKey,
  contractName,
}: Pick<StoredMessage, 'hasSagaKey' | 'contractName'>): boolean {
  return hasSagaKey !== true && !contractName.startsWith(sagaPrefix)
}

function isRepeatedStart(failure: FailureRecord | undefined): boolean {
  return failure?.category === repeatedStart.category && repeatedStart.codes.includes(failure.code)
}

/** A cancellation by an operator is no failure of the job. */
function reported(failure: FailureRecord | undefined): JobReport['failure'] {
  if (failure === undefined || failure.code === cancelledByOperator.code) return undefined
  const { category, code, text } = failure
  return { category, code, ...(text !== undefined && { text }) }
}
