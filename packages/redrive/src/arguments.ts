/* Arguments are read strictly: a filter that is misspelt or left undefined would mean every dead letter. */
import { types } from 'node:util'
import { ArgumentError } from '@litebus/core'
import { checkOptions, optionFaults, type OptionShape } from '@litebus/core/adapter'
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
  limit: 'any?',
  forPurge: 'boolean?',
  maxRedrives: 'any?',
}

const paceShape: OptionShape<RedrivePace> = {
  stages: 'list?',
  ratePerSecond: 'any?',
  maxFailures: 'any?',
  watchMs: 'any?',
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
  const { limit = 1, maxRedrives = 1 } = request
  const checks = checkOptions()
  checks.integer('limit', limit, { min: 1, max: 60_000 })
  checks.integer('maxRedrives', maxRedrives, { min: 1, max: 1_000_000 })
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
  const pace = {
    stages: given.stages ?? [1, 10],
    ratePerSecond: given.ratePerSecond ?? 100,
    maxFailures: given.maxFailures ?? 0,
    watchMs: given.watchMs ?? 30_000,
  }
  const checks = checkOptions()
  for (const size of pace.stages) checks.integer('stages', size, { min: 1, max: 1_000_000 })
  checks.that(pace.ratePerSecond > 0, `expected ratePerSecond above 0, found ${String(pace.ratePerSecond)}`)
  checks.integer('maxFailures', pace.maxFailures, { min: 0, max: 1_000_000 })
  checks.duration('watchMs', pace.watchMs)
  refuse(checks.faults)
  return pace
}
