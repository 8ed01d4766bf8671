import { isStorableText, isUuid, type DeadLetterSearch } from '@litebus/core/adapter'
import { storedGroup } from '../database/group-name.ts'
import { groupIn } from '../schema/current/group-parts.ts'
import { indexedId, mentions } from '../schema/current/search-indexes.ts'
import { lastError, normalized } from './error-text-sql.ts'
import { where } from './filter-sql.ts'

/** Adds a parameter, and returns its placeholder. */
type Bind = (value: unknown, type: string) => string

/** The sender's id as a JSON string. The pattern is anchored at the end of the metadata, so that no header matches. */
const sourceId = String.raw`substring(m.metadata from $re$"sourceId":("(?:[^"\\]|\\.)*")(?:,"contentType":"(?:[^"\\]|\\.)*")?}$$re$)`

/** Rounded as in the records, so that the time of a record selects it. */
const endedMs = "(date_part('epoch', x.ended_at) * 1000)::bigint"

/** Builds the condition of a search on a dead letter `x` and its message `m`. */
export function searchSql(search: DeadLetterSearch): {
  readonly condition: string
  readonly values: readonly unknown[]
} {
  const { ids, sourceIds, contracts, tenants, groups, orderingKeys, causes, errors, from, before } = search
  const values: unknown[] = []
  const bind: Bind = (value, type) => `$${String(values.push(value))}::${type}`
  const among = (column: string, texts: readonly string[]): string =>
    `${column} = any (${bind(texts.filter(isStorableText), 'text[]')})`
  const hasId = (texts: readonly string[]): string => `m.id = any (${bind(texts.filter(isUuid), 'uuid[]')})`
  const hasGroup = (names: readonly string[]): string =>
    among(groupIn('m.metadata'), names.filter((name) => name !== '').map(storedGroup))
  const conditions = [
    ids && hasId(ids),
    sourceIds &&
      anyOf([...sourceIds.map((id) => hasSourceId(id, bind)), `${hasId(sourceIds)} and ${sourceId} is null`]),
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
            among('x.category', [category]),
            among('x.code', [code]),
          ]),
        ),
      ),
    errors &&
      anyOf(errors.filter((part) => part !== '' && isStorableText(part)).map((part) => hasError(part, bind))),
    from && `${endedMs} >= ${bind(from.getTime(), 'bigint')}`,
    before && `${endedMs} < ${bind(before.getTime(), 'bigint')}`,
  ]
  return { condition: where(conditions.filter((condition) => condition !== undefined)), values }
}

function anyOf(conditions: readonly string[]): string {
  return `(${['false', ...conditions].join(' or ')})`
}

function hasSourceId(id: string, bind: Bind): string {
  const quoted = bind(JSON.stringify(id), 'text')
  const indexed = indexedId(`('"sourceId":' || ${quoted})`, 'sourceId')
  return `${mentions('m.metadata', 'sourceId')} and ${indexedId('m.metadata', 'sourceId')} = ${indexed} and ${sourceId} = ${quoted}`
}

function hasError(part: string, bind: Bind): string {
  const text = bind(part, 'text')
  const isLiteral = `strpos(${lastError}, ${text}) > 0`
  if (!part.includes('*')) return isLiteral
  // Normalizing is slow, so LIKE first excludes the texts that cannot match.
  const pattern = `%${part.replaceAll(/[%_\\]/gu, '\\$&').replaceAll('*', '%')}%`
  return `case when ${lastError} like ${bind(pattern, 'text')} then ${isLiteral} or strpos(${normalized(lastError)}, ${text}) > 0 end`
}
