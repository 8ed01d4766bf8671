/* Arguments are read strictly: a filter that is misspelt or left undefined would mean every dead letter. */
import { types } from 'node:util'
import { ArgumentError } from '@litebus/core'
import { checkOptions, optional, optionFaults, resolveGroup, type OptionShape } from '@litebus/core/adapter'
import type { RedrivePace } from './execute.ts'
import type { RedriveRequest } from './plan.ts'

const requestShape: OptionShape<RedriveRequest> = {
  places: 'filter?',
  groups: 'filter?',
  contracts: 'filter?',
  tenants: 'filter?',
  messageIds: 'filter?',
  offsets: 'filter?',
  from: 'any?',
  before: 'any?',
  target: 'text?',
  redriveId: 'text?',
  limit: optional.integer(undefined, { min: 1, max: 60_000 }),
  forPurge: 'boolean?',
  maxRedrives: optional.integer(undefined, { min: 1, max: 1_000_000 }),
}

const paceShape: OptionShape<RedrivePace> = {
  stages: optional.kind('list?', Object.freeze([1, 10])),
  ratePerSecond: optional.any(100),
  maxFailures: optional.integer(0, { max: 1_000_000 }),
  watchMs: optional.duration(30_000),
}

function refuse(faults: readonly string[]): void {
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
}

/** @throws ArgumentError naming every option that is unknown or of the wrong kind. */
export function checkShape<T extends object>(given: T, shape: OptionShape<NoInfer<T>>): void {
  refuse(optionFaults('', given, { shape }))
}

/** @throws ArgumentError naming what is wrong with a request or a filter. */
export function checkRequest(request: RedriveRequest): void {
  checkShape(request, requestShape)
  const checks = checkOptions()
  checks.faults.push(...resolveGroup('', request, requestShape).faults)
  for (const range of request.offsets ?? []) {
    refuse(optionFaults('offsets.', range, { shape: { partition: 'any?', from: 'any?', to: 'any?' } }))
    checks.integer('offsets.partition', range.partition, { min: 0 })
    checks.integer('offsets.from', range.from, { min: 0 })
    checks.integer('offsets.to', range.to, { min: range.from })
  }
  for (const name of ['from', 'before'] as const) {
    const time = request[name]
    checks.that(
      !Object.hasOwn(request, name) || (types.isDate(time) && !Number.isNaN(time.getTime())),
      `expected ${name} to be a valid Date, found ${String(time)}; leave it out where any time is meant`,
    )
  }
  refuse(checks.faults)
}

/**
 * Fills in the defaults of a pace.
 *
 * @throws ArgumentError naming what is wrong with it.
 */
export function resolvePace(given: RedrivePace): Required<RedrivePace> {
  checkShape(given, paceShape)
  const { options: pace, faults } = resolveGroup('', given, paceShape)
  const checks = checkOptions()
  for (const size of pace.stages) checks.integer('stages', size, { min: 1, max: 1_000_000 })
  checks.that(pace.ratePerSecond > 0, `expected ratePerSecond above 0, found ${String(pace.ratePerSecond)}`)
  refuse([...checks.faults, ...faults])
  return pace
}
