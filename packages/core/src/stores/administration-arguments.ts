import { ArgumentError, InvalidOperationError } from '../errors/errors.ts'
import { isUuid, normalizeUuid } from '../ids/uuid.ts'
import { messageStates } from '../messages/message-state.ts'
import { definedOptions } from '../options/defined-options.ts'
import { checkOptions } from '../options/option-checks.ts'
import { optionFaults, type OptionShape } from '../options/read-options.ts'
import type { MessageFilter, MessageQuery, RetentionRequest } from '../ports/message-query.ts'
import { isStorableText, storeLimits } from './storable.ts'

const day = 86_400_000

const filterShape: OptionShape<MessageFilter> = {
  ids: 'list?',
  states: 'list?',
  contracts: 'list?',
  tenants: 'list?',
  orderingKey: 'text?',
  failureCode: 'text?',
  createdFrom: 'object?',
  createdBefore: 'object?',
}

const retentionShape: OptionShape<RetentionRequest> = {
  retentionMs: 'any?',
  dedupRetentionMs: 'any?',
  limit: 'any?',
}

/** A message query with its defaults. */
export interface ResolvedMessageQuery {
  /** What to look for. */
  readonly filter: MessageFilter
  /** Rows a page. */
  readonly limit: number
  /** Sequence of the last row of the page before, in decimal digits; `0` for the first page. */
  readonly after: string
}

/**
 * Reads the filter of an operator: ids in lower case, fields given as `undefined` left out. A field that no store knows
 * is refused, because a filter without it would mean more messages.
 *
 * @throws ArgumentError that names every fault.
 */
export function readMessageFilter(filter: MessageFilter): MessageFilter {
  const faults = optionFaults('', filter, { shape: filterShape })
  if (faults.length === 0) faults.push(...valueFaults(filter))
  refuse('message filter', faults)
  const { ids } = filter
  return definedOptions(ids === undefined ? filter : { ...filter, ids: ids.map(normalizeUuid) })
}

/**
 * Lists the fields given as `undefined`. When messages are deleted, moved or handled, an accidentally missing value
 * must not widen the filter to all messages.
 */
function missingValues(given: object): string[] {
  return Object.entries(given)
    .filter(([, value]) => value === undefined)
    .map(([name]) => `expected ${name} to have a value, found undefined; leave it out where there is none`)
}

/**
 * Reads a query.
 *
 * @throws ArgumentError that names every fault.
 */
export function readMessageQuery(query: MessageQuery): ResolvedMessageQuery {
  refuseNoObject('message query', query)
  const {
    after = '0',
    limit = 100,
    ...rest
  }: Omit<MessageQuery, 'after'> & { readonly after?: unknown } = query
  const filter = readMessageFilter(rest)
  const checks = checkOptions()
  checks.integer('limit', limit, { min: 1, max: 1000 })
  const isCursor = typeof after === 'string' && /^\d{1,18}$/.test(after)
  checks.that(isCursor, 'expected after to be the cursor of a page, found another value')
  refuse('message query', checks.faults)
  return { filter, limit, after: String(after) }
}

/**
 * Reads what is to be requeued.
 *
 * @throws ArgumentError that names every fault.
 */
export function readRequeue(
  filter: MessageFilter,
  options: { readonly limit?: number } = {},
): { readonly filter: MessageFilter; readonly limit: number } {
  refuseNoObject('requeue', options)
  const { limit = 1000 } = options
  const read = readMessageFilter(filter)
  refuse('requeue', [
    ...missingValues(filter),
    ...missingValues(options),
    ...optionFaults('', options, { shape: { limit: 'any?' } }),
    ...limitFaults(limit),
  ])
  return { filter: read, limit }
}

/**
 * Reads what is to be deleted.
 *
 * @throws ArgumentError that names every fault.
 * @throws InvalidOperationError when that is everything, and nobody said so.
 */
export function readPurge(
  filter: MessageFilter,
  options: { readonly all?: boolean; readonly limit?: number } = {},
): { readonly filter: MessageFilter; readonly limit: number } {
  refuseNoObject('purge', options)
  // Untyped code may pass any truthy value.
  const { all, limit = Number.MAX_SAFE_INTEGER }: { readonly all?: unknown; readonly limit?: number } =
    options
  const read = readMessageFilter(filter)
  refuse('purge', [
    ...missingValues(filter),
    ...missingValues(options),
    ...optionFaults('', options, { shape: { all: 'any?', limit: 'any?' } }),
    ...limitFaults(limit),
  ])
  if (Object.keys(read).length === 0 && all !== true) {
    throw new InvalidOperationError(
      'expected a filter or { all: true }: this purge would delete every message',
    )
  }
  return { filter: read, limit }
}

/**
 * Reads a retention request; an identity is never forgotten before its payload.
 *
 * @throws ArgumentError that names every fault.
 */
export function readRetention(request: RetentionRequest = {}): Required<RetentionRequest> {
  refuseNoObject('retention', request)
  const { retentionMs = 7 * day, dedupRetentionMs = 30 * day, limit = 10_000 } = request
  const checks = checkOptions()
  checks.duration('retentionMs', retentionMs, { max: storeLimits.delayMs })
  checks.duration('dedupRetentionMs', dedupRetentionMs, { max: storeLimits.delayMs })
  refuse('retention', [
    ...optionFaults('', request, { shape: retentionShape }),
    ...checks.faults,
    ...limitFaults(limit),
  ])
  return { retentionMs, dedupRetentionMs: Math.max(retentionMs, dedupRetentionMs), limit }
}

function valueFaults(filter: MessageFilter): string[] {
  const { orderingKey, failureCode } = filter
  const checks = checkOptions()
  checks.that(
    everyOf(filter.ids, (id) => typeof id === 'string' && isUuid(id.toLowerCase())),
    'expected ids to be UUIDs, found other values among them',
  )
  checks.that(
    everyOf(filter.states, (state) => messageStates.some((known) => known === state)),
    `expected states to be of ${messageStates.join(', ')}, found other values among them`,
  )
  const texts = {
    contracts: filter.contracts,
    tenants: filter.tenants,
    orderingKey: orderingKey === undefined ? [] : [orderingKey],
    failureCode: failureCode === undefined ? [] : [failureCode],
  }
  for (const [name, list] of Object.entries(texts)) {
    checks.that(
      everyOf(list, (text) => typeof text === 'string' && isStorableText(text)),
      `expected ${name} without NUL characters and unpaired surrogates, found other values`,
    )
  }
  for (const [name, time] of Object.entries({
    createdFrom: filter.createdFrom,
    createdBefore: filter.createdBefore,
  })) {
    checks.that(
      time === undefined || (time instanceof Date && !Number.isNaN(time.getTime())),
      `expected ${name} to be a valid Date`,
    )
  }
  return checks.faults
}

/** Also checks the holes of a sparse array, which `every` skips. */
function everyOf(list: readonly unknown[] = [], isRight: (value: unknown) => boolean): boolean {
  return Array.from(list).every(isRight)
}

function limitFaults(limit: number): readonly string[] {
  const checks = checkOptions()
  checks.integer('limit', limit, { min: 1 })
  return checks.faults
}

/** Code without types may pass `null`, or nothing. */
function refuseNoObject(subject: string, given: object): void {
  refuse(subject, optionFaults('', given, { shape: {}, open: true }))
}

function refuse(subject: string, faults: readonly string[]): void {
  if (faults.length > 0) throw new ArgumentError(`${subject}: ${faults.join('; ')}`)
}
