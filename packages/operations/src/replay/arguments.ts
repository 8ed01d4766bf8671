import { types } from 'node:util'
import { optional, required, type OptionShape, type ReplayFilter } from '@litebus/core/adapter'
import { isStorable, textRule } from '../arguments.ts'
import type { ReplayOptions, ReplayRequest } from './types.ts'

const names = optional.that(
  optional.kind('filter?', undefined),
  (list: readonly unknown[]) => list.length > 0 && list.length <= 1000 && list.every(isStorable),
  'to list 1 to 1000 names',
)
const time = optional.where(
  optional.any(undefined),
  (value: unknown) => types.isDate(value) && !Number.isNaN(value.getTime()),
  'to be a valid Date',
)

/** The rules of a filter. */
export const filterShape: OptionShape<ReplayFilter> = {
  streams: names,
  contracts: names,
  from: time,
  before: optional.where(
    time,
    (before: Date, { from }: ReplayFilter) => from === undefined || from < before,
    'to be later than from',
  ),
}

/** The rules of the options of a run. */
export const optionsShape: OptionShape<ReplayOptions> = {
  ratePerSecond: optional.integer(undefined, { min: 1 }),
  idleTimeoutMs: optional.duration(undefined, { min: 1 }),
  signal: { members: ['aborted', 'addEventListener'], optional: true },
  onProgress: 'function?',
}

/** The rules of a request. */
export const requestShape: OptionShape<ReplayRequest> = {
  ...filterShape,
  ...optionsShape,
  actor: textRule(required.kind('text')),
  reason: textRule(required.kind('text')),
}
