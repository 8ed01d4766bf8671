import { failureCategories, isStorableText, isUuid, type DeadLetterSearch } from '@litebus/core/adapter'
import { storedGroup } from '../database/group-name.ts'
import { groupOf, hasAnyId, hasId } from '../schema/current/message-columns.ts'
import { literal } from '../schema/names.ts'
import type { AxisNames } from '../schema/names.ts'
import { lastError } from './error-text-sql.ts'
import { where } from './filter-sql.ts'

/** Adds a parameter, and returns its placeholder. */
type Bind = (value: unknown, type: string) => string

/** SQL for `categoryOf`. */
export const knownCategory: string = `case when x.category in (${failureCategories.map(literal).join(', ')}) then x.category else 'UNKNOWN' end`

/** Rounded as in the records, so that the time of a record selects it. */
const endedMs = "(date_part('epoch', x.ended_at) * 1000)::bigint"

/**
 * A search as SQL on a dead letter `x` and its message `m`. A row matches if `condition` holds, and either `isCertain`
 * or `hasError`. These are separate because normalizing is slow, and a count does it only after it has grouped the rows.
 */
export interface SearchSql {
  /** True for all matches, and for rows whose error text only resembles a wanted one. */
  readonly condition: string
  /** True if the error text need not be normalized to decide. */
  readonly isCertain: string
  /** Tests a normalized error text. */
  readonly hasError: (text: string) => string
  readonly values: readonly unknown[]
}

/** Translates a search. */
export function searchSql(axis: AxisNames, search: DeadLetterSearch): SearchSql {
  const { ids, sourceIds, contracts, tenants, groups, orderingKeys, causes, from, before } = search
  const errors = search.errors?.filter((part) => part !== '' && isStorableText(part))
  const values: unknown[] = []
  const bind: Bind = (value, type) => `$${String(values.push(value))}::${type}`
  const among = (column: string, texts: readonly string[]): string =>
    `${column} = any (${bind(texts.filter(isStorableText), 'text[]')})`
  const hasOwnId = (texts: readonly string[]): string =>
    `m.id = any (${bind(texts.filter(isUuid), 'uuid[]')})`
  const hasGroup = (names: readonly string[]): string =>
    among(groupOf('m'), names.filter((name) => name !== '').map(storedGroup))
  const conditions = [
    ids && hasOwnId(ids),
    sourceIds &&
      anyOf([
        ...sourceIds.map((id) => hasId({ axis, alias: 'm' }, 'sourceId', id, (text) => bind(text, 'text'))),
        `${hasOwnId(sourceIds)} and not ${hasAnyId({ axis, alias: 'm' }, 'sourceId')}`,
      ]),
    contracts && among('m.contract_name', contracts),
    tenants && among('m.tenant', tenants),
    groups && hasGroup(groups),
    orderingKeys && among('m.ordering_key', orderingKeys),
    causes &&
      anyOf(
        causes.map(({ contractName, group, category, code }) =>
          where([
            among('m.contract_name', [contractName]),
            hasGroup([group]),
            among(knownCategory, [category]),
            among('x.code', [code]),
          ]),
        ),
      ),
    errors && `${lastError} like any (${bind(errors.map(likePattern), 'text[]')})`,
    from && `${endedMs} >= ${bind(from.getTime(), 'bigint')}`,
    before && `${endedMs} < ${bind(before.getTime(), 'bigint')}`,
  ]
  const parts = errors?.map((part) => bind(part, 'text'))
  const hasError = (text: string): string =>
    parts === undefined ? 'true' : anyOf(parts.map((part) => `strpos(${text}, ${part}) > 0`))
  const condition = where(conditions.filter((one) => one !== undefined))
  return { condition, isCertain: hasError(lastError), hasError, values }
}

function anyOf(conditions: readonly string[]): string {
  return `(${['false', ...conditions].join(' or ')})`
}

function likePattern(part: string): string {
  return `%${part.replaceAll(/[%_\\]/gu, '\\$&').replaceAll('*', '%')}%`
}
