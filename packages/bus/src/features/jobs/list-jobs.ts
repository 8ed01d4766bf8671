/* One page of the jobs of a tenant. */
import { ArgumentError, type KeyValue, type MessageContract, type MessageRecord } from '@litebus/core'
import {
  optional,
  optionFaults,
  rangeFaults,
  type FailureRecord,
  type JobState,
  type MessageSummary,
  type OptionShape,
  type WorkItem,
} from '@litebus/core/adapter'
import { createContractRegistry, isStorableText, jobKeyName, keyText } from '@litebus/core/internal'
import type { Cipher } from '@litebus/processing/internal'
import type { BusStorage } from '../../plan/bus-options.ts'

/** Options of `listJobs`. */
export interface ListJobsOptions {
  /** The tenant of the jobs, or `''` for none. */
  readonly tenantId: string
  /** Only the jobs with this key from the option `keys` of their workflow. @defaultValue all */
  readonly key?: KeyValue
  /** A job that waits for its next attempt is `waiting`. @defaultValue all */
  readonly states?: readonly JobState[] | undefined
  /** The `next` of the previous page. @defaultValue the first page */
  readonly after?: string | undefined
  /** The most jobs on the page, from 1 to 100. @defaultValue 50 */
  readonly limit?: number | undefined
}

/** A job in a list. */
export interface ListedJob<T> {
  /** Its id, for `jobOf`. */
  readonly id: string
  /** Its state. */
  readonly state: JobState
  /** Its payload. Absent if that is deleted, or cannot be read. */
  readonly payload?: T
  /** When it was sent. */
  readonly createdAt: Date
  /** When it ended. */
  readonly endedAt?: Date
  /** Its attempts since it was sent or last retried; 0 once it has succeeded. */
  readonly attempts: number
  /** When the backoff of the job or its step ends. */
  readonly nextAttemptAt?: Date
  /** The id of the dead letter that holds its ordering key. */
  readonly blockedBy?: string
  /** Its last failed attempts, oldest first. Empty once it has succeeded. */
  readonly failures: readonly Omit<FailureRecord, 'text' | 'errorIdentity'>[]
}

/** A page of `listJobs`. */
export interface JobPage<T> {
  /** The jobs, newest first. */
  readonly items: readonly ListedJob<T>[]
  /** The `after` of the next page. Absent on the last page. */
  readonly next?: string
}

const allStates: readonly JobState[] = ['waiting', 'running', 'succeeded', 'failed', 'cancelled']

const shape: OptionShape<ListJobsOptions> = {
  tenantId: 'any?',
  key: optional.that(
    optional.any(undefined),
    (given: unknown) => typeof keyText(given) === 'string',
    'to be a text, a safe integer or a bigint',
  ),
  states: optional.that(
    optional.any(undefined),
    (given: unknown) => Array.isArray(given) && given.every((state: JobState) => allStates.includes(state)),
    `to be a list of ${allStates.join(', ')}`,
  ),
  after: optional.that(
    optional.any(undefined),
    (given: unknown) => typeof given === 'string' && /^\d{1,15}$/u.test(given),
    'to be the next of a page, or omitted for the first page',
  ),
  limit: optional.integer(undefined, { min: 1, max: 100 }),
}

/** @throws ArgumentError unless the value is a text. A missing tenant must not select the jobs of others. */
export function checkTenant(tenantId: unknown): void {
  if (typeof tenantId !== 'string')
    throw new ArgumentError(
      `expected a tenantId, found ${tenantId === null ? 'null' : typeof tenantId}; pass '' for jobs without a tenant`,
    )
}

/** @throws ArgumentError for invalid options. */
export async function listJobs<T, TTransaction>(
  { inbox, operations }: Pick<BusStorage<TTransaction>, 'inbox' | 'operations'>,
  cipher: Cipher,
  contract: MessageContract<T>,
  options: ListJobsOptions,
): Promise<JobPage<T>> {
  checkTenant((Object(options) as Partial<ListJobsOptions>).tenantId)
  const faults = [...optionFaults('', options, { shape }), ...rangeFaults('', options, shape)]
  // A missing id must not select the jobs of all keys.
  if (Object.hasOwn(options, 'key') && (options.key as unknown) === undefined)
    faults.push('expected a key, found undefined; omit the option to list all jobs')
  if (faults.length > 0) throw new ArgumentError(`listJobs: ${faults.join('; ')}`)
  const { tenantId, key, states = allStates, after, limit = 50 } = options
  if (!isStorableText(tenantId)) return { items: [] }
  const before = after === undefined ? undefined : Number(after)
  const found = await inbox.jobs.list({
    contractName: contract.name,
    tenantId,
    states,
    keyName: key === undefined ? key : jobKeyName(keyText(key)),
    before,
    limit: limit + 1,
  })
  const ids = found.slice(0, limit).map(({ id }) => id)
  if (ids.length === 0) return { items: [] }

  const listed = await operations.work.browse('inbox', { ids }, { limit })
  const { records } = await inbox.query({ ids, limit })
  const details = new Map(listed.map(({ item }) => [item.message.id, item]))
  const payloads = new Map(
    await Promise.all(
      records.map(async (one) => [one.message.id, await payloadOf(contract, cipher, one)] as const),
    ),
  )
  const items = ids
    .flatMap((id) => details.get(id) ?? [])
    .map((item) => ({ ...listedOf(item), ...payloads.get(item.message.id) }))
    // A job may have changed since it was selected.
    .filter(({ state }) => states.includes(state))
  return { items, ...(found.length > limit && { next: String(found[limit - 1]?.sequence) }) }
}

function listedOf({ message, letter }: WorkItem): Omit<ListedJob<never>, 'payload'> {
  const { id, createdAt, endedAt, attempts, dueAt, step } = message
  const isInBackoff = message.state === 'retryScheduled' || step?.activity === 'retry'
  return {
    id,
    state: stateOf(message),
    createdAt,
    ...(endedAt && { endedAt }),
    attempts,
    ...(isInBackoff && dueAt && { nextAttemptAt: dueAt }),
    ...(letter && { blockedBy: letter.id }),
    failures: message.failures.map(({ attempt, category, code, at }) => ({ attempt, category, code, at })),
  }
}

function stateOf({ state, outcome }: MessageSummary): JobState {
  if (outcome === 'cancelled') return 'cancelled'
  if (state === 'parked') return 'failed'
  if (state === 'succeeded') return 'succeeded'
  return state === 'leased' ? 'running' : 'waiting'
}

/** One unreadable payload must not keep the page from loading. */
async function payloadOf<T>(
  contract: MessageContract<T>,
  cipher: Cipher,
  { message, payload }: MessageRecord,
): Promise<{ readonly payload?: T }> {
  if (payload === 'deleted') return {}
  try {
    const { body } = (await cipher.decryptMessage(message, 'brief')) ?? message
    const decoded = await createContractRegistry([contract]).decode(
      contract.name,
      message.contractVersion,
      body,
    )
    return { payload: decoded.message as T }
  } catch {
    return {}
  }
}
