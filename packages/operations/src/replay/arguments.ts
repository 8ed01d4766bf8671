import { types } from 'node:util'
import { optional, type OptionShape, type ReplayFilter } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import { isStorable, text, textRule } from '../arguments.ts'
import type { ReplayAction, ReplayOptions, ReplayReceivers, ReplayRequest } from './types.ts'

type Filter = Omit<ReplayFilter, 'plan'>

function isListOf(isItem: (item: unknown) => boolean): (list: unknown) => boolean {
  return (list) => Array.isArray(list) && list.length > 0 && list.length <= 1000 && list.every(isItem)
}

const list = optional.kind('filter?', undefined)
const names = optional.that(list, isListOf(isStorable), 'to list 1 to 1000 names')
const time = optional.where(
  optional.any(undefined),
  (value: unknown) => types.isDate(value) && !Number.isNaN(value.getTime()),
  'to be a valid Date',
)

/** The rules of a filter. */
const filterShape: OptionShape<Filter> = {
  to: optional.checked(optional.kind('text?', undefined), (checks, _, name: string) => {
    checks.that(
      /^[a-z][a-z\d-]{0,39}$/u.test(name),
      'expected the name of a service as the receiver, such as order-history, found another text',
    )
  }),
  group: optional.where(
    textRule(optional.kind('text?', undefined)),
    (_: string, { to, streams }: ReplayFilter) => (to ?? streams) === undefined,
    'to come without a receiving service or streams, since it copies within one service',
  ),
  ids: optional.that(
    list,
    isListOf((id) => isUuid(String(id))),
    'to list 1 to 1000 UUIDs in lower case',
  ),
  orderingKeys: names,
  tenants: optional.that(
    list,
    isListOf((id) => id === '' || isStorable(id)),
    'to list 1 to 1000 tenants',
  ),
  newestOnly: optional.that(
    optional.kind('list?', undefined),
    isListOf(isListOf(isStorable)),
    'to list 1 to 1000 lists of contract names',
  ),
  streams: names,
  contracts: names,
  from: time,
  before: optional.where(
    time,
    (before: Date, { from }: ReplayFilter) => from === undefined || from < before,
    'to be later than from',
  ),
}

/** The names of its fields. */
export const filterNames: readonly string[] = Object.keys(filterShape)

/** The rules of a plan. */
export const planShape: OptionShape<Filter & ReplayReceivers> = {
  ...filterShape,
  toAll: optional.where(
    optional.kind('boolean?', undefined),
    (toAll: boolean, { to, group }: ReplayFilter) => !toAll || (to ?? group) === undefined,
    'to come without a receiving service or group',
  ),
  services: 'list?',
  asTyped: 'boolean?',
}

const paceShape = {
  ratePerSecond: optional.integer(undefined, { min: 1 }),
  idleTimeoutMs: optional.duration(undefined, { min: 1 }),
}

/** The rules of the action. */
export const actionShape: OptionShape<ReplayAction> = {
  ...planShape,
  ...paceShape,
  action: text,
  recordOnly: 'boolean?',
}

/** The rules of the options of a run. */
export const optionsShape: OptionShape<ReplayOptions> = {
  ...paceShape,
  signal: { members: ['aborted', 'addEventListener'], optional: true },
  onProgress: 'function?',
}

/** The rules of a request. */
export const requestShape: OptionShape<ReplayRequest> = {
  ...planShape,
  ...optionsShape,
  actor: text,
  reason: text,
}
