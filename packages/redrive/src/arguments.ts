/* Arguments are validated strictly, since a misspelt or undefined filter would match every dead letter. */
import { types } from 'node:util'
import { ArgumentError, type Logger } from '@litebus/core'
import {
  defaultsOf,
  optional,
  optionFaults,
  rangeFaults,
  required,
  resolveGroup,
  type OptionShape,
} from '@litebus/core/adapter'
import type { DeadLetterFilter } from './dead-letter.ts'

/** What is to be redriven. */
export interface RedriveRequest extends DeadLetterFilter {
  /** Where messages go. @defaultValue where they were consumed */
  readonly target?: string
  /** Id of an interrupted redrive to resume. @defaultValue a new one */
  readonly redriveId?: string
  /** Maximum dead letters read from each place. @defaultValue 10 000 */
  readonly limit?: number
  /** Maximum dead letters in the plan, over all places. @defaultValue all that were read and may move */
  readonly maxCount?: number
  /** Plans a purge, for which targets are not checked. @defaultValue false */
  readonly forPurge?: boolean
  /** A message that was already redriven this many times is left in place. @defaultValue 3 */
  readonly maxRedrives?: number
  /** Takes no parents or child jobs along, and includes children whose failure a workflow has acted on. @defaultValue false */
  readonly alone?: boolean
  /**
   * Leaves out the messages that an operator has cancelled or skipped, even if their ids are given. Set it if a search has found those
   * ids. @defaultValue false
   */
  readonly leaveSetAside?: boolean
}

/** Stages, rate and stop conditions of a redrive. */
export interface RedrivePace {
  /** Sizes of the first stages of each group; the rest follows in a final stage. @defaultValue [1, 10] */
  readonly stages?: readonly number[]
  /** Maximum messages per second. @defaultValue 100 */
  readonly ratePerSecond?: number
  /** How many messages of a group may fail again before the rest of the group is left in place. @defaultValue 0 */
  readonly maxFailures?: number
  /** How long a stage waits for the outcomes of its messages, in milliseconds. @defaultValue 30 000 */
  readonly watchMs?: number
}

type OffsetRange = NonNullable<DeadLetterFilter['offsets']>[number]

/** An explicit `undefined` is rejected too, since it would match any time. */
const timeRule = optional.checked(required.kind('any?'), (checks, name, time: unknown, request: object) => {
  checks.that(
    !Object.hasOwn(request, name) || (types.isDate(time) && !Number.isNaN(time.getTime())),
    `expected ${name} to be a valid Date, found ${String(time)}; leave it out where any time is meant`,
  )
})

const offsetsShape: OptionShape<OffsetRange> = {
  partition: required.integer(),
  from: required.integer(),
  to: required.integer({ min: ({ from }: OffsetRange) => from }),
}

/** The highest `limit` of a request. */
export const maxLimit = 60_000

const limitRange = { min: 1, max: maxLimit }

const requestShape: OptionShape<RedriveRequest> = {
  places: 'filter?',
  causes: 'filter?',
  groups: 'filter?',
  contracts: 'filter?',
  tenants: 'filter?',
  messageIds: 'filter?',
  handlerGroups: 'filter?',
  orderingKeys: 'filter?',
  sourceIds: 'filter?',
  errors: 'filter?',
  offsets: optional.checked(
    optional.kind('filter?', undefined),
    (checks, name, ranges: readonly OffsetRange[]) =>
      checks.faults.push(...ranges.flatMap((range) => resolveGroup(`${name}.`, range, offsetsShape).faults)),
  ),
  from: timeRule,
  before: timeRule,
  target: 'text?',
  redriveId: 'text?',
  limit: optional.integer(10_000, limitRange),
  maxCount: optional.integer(undefined, { min: 1, max: Number.MAX_SAFE_INTEGER }),
  forPurge: optional.kind('boolean?', false),
  alone: optional.kind('boolean?', false),
  leaveSetAside: optional.kind('boolean?', false),
  maxRedrives: optional.integer(3, { min: 1, max: 1_000_000 }),
}

/** Defaults of a `RedriveRequest`. */
export const requestDefaults = defaultsOf(requestShape) as Required<
  Pick<RedriveRequest, 'limit' | 'forPurge' | 'maxRedrives'>
>

/** Defaults of a listing, which differs from other requests in its limit. */
export const listingDefaults = defaultsOf({ limit: optional.integer(100, limitRange) }) as {
  readonly limit: number
}

const paceShape: OptionShape<RedrivePace> = {
  stages: optional.checked(
    optional.kind('list?', Object.freeze([1, 10])),
    (checks, name, sizes: readonly number[]) => {
      for (const size of sizes) {
        checks.integer(name, size, { min: 1, max: 1_000_000 })
      }
    },
  ),
  ratePerSecond: optional.where(optional.any(100), (rate: number) => rate > 0, 'above 0'),
  maxFailures: optional.integer(0, { max: 1_000_000 }),
  watchMs: optional.duration(30_000),
}

/** Defaults of a `RedrivePace`. */
export const paceDefaults = defaultsOf(paceShape) as Required<RedrivePace>

function refuse(faults: readonly string[]): void {
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
}

/** @throws ArgumentError naming every option that is unknown or of the wrong kind. */
export function checkShape<T extends object>(given: T, shape: OptionShape<NoInfer<T>>): void {
  refuse(optionFaults('', given, { shape }))
}

/**
 * Validates a request or a filter, and moves `causes` to `groups`, which the places read.
 *
 * @throws ArgumentError naming every fault.
 */
export function readRequest(request: RedriveRequest, logger: Logger): RedriveRequest {
  checkShape(request, requestShape)
  refuse(rangeFaults('', request, requestShape))
  const { causes, ...rest } = request
  const groups = causes?.filter((id) => rest.groups?.includes(id) ?? true) ?? rest.groups
  if (groups?.some((id) => !/^[0-9a-f]{8}$/u.test(id)) === true)
    logger.warn(
      'expected the ids of causes in groups or causes, found another name: to select a handler group, pass handlerGroups',
    )
  return groups === undefined ? rest : { ...rest, groups }
}

/**
 * Fills in the defaults of the pacing options.
 *
 * @throws ArgumentError naming every fault.
 */
export function resolvePace(given: RedrivePace): Required<RedrivePace> {
  const { options: pace, faults } = resolveGroup('', given, paceShape)
  refuse(faults)
  return pace
}
