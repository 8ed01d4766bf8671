/* A selection as SQL on a message `m`, its queue row `q`, its done row `d` and its dead letter `x`. */
import type { MessageOutcome, MessageState } from '@litebus/core/adapter'
import {
  failureCategories,
  isStorableText,
  isUuid,
  cancelledByOperator,
  type RowSelection,
} from '@litebus/core/internal'
import { groupOf, hasAnyId, hasId } from '../schema/current/message-columns.ts'
import { needsKey } from '../schema/encrypted-sql.ts'
import { isHeld, queuedState, stateOfMessage } from '../sql/message-state.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import { storedGroup } from '../sql/stored-message.ts'
import { lastError } from './error-text-sql.ts'
import { rowsWithKeys, tenantsWithKeys } from './idempotency-keys.ts'

/** Whether a queue row counts as backlog: it is due, or has been attempted. */
export const isBacklog = '(q.attempts > 0 or (q.due_at > now()) is not true)'

/** SQL for `categoryOf`. */
export const knownCategory: string = `case when x.category in (${failureCategories.map(literal).join(', ')}) then x.category else 'UNKNOWN' end`

/** SQL for `waitMs` of a done row, given when its message was stored. */
export function waitMsOf(done: string, createdAt: string): string {
  return `greatest(0, date_part('epoch', ${done}.ended_at - greatest(${done}.due_at, ${createdAt})) * 1000 - ${done}.run_ms)::bigint`
}

/** The name of the current step of a message, or another value about it. Null if it has none. */
export function currentStepOf({ axis }: AxisNames, value = 'm.step_name'): string {
  return axis === 'inbox'
    ? `case when m.step_name is not null and d.seq is null then ${value} end`
    : 'null::text'
}

/** Whether the workflow of a message was given a cancellation. This needs the right to read steps. */
export function hasCancellation({ step }: AxisNames): string {
  return step === undefined
    ? 'false'
    : `exists (select from ${step} s where s.id = m.id and s.name = '' and s.lifetime -> 'cancelledAt' is not null)`
}

/** Whether `outcomeOf` gives a message this outcome. */
function hasOutcome(axis: AxisNames, outcome: MessageOutcome): string {
  const setAside = literal(cancelledByOperator.code)
  const hasReturned = 'd.seq is not null and d.is_cancelled is not true'
  return {
    succeeded: `${hasReturned} and not ${hasCancellation(axis)}`,
    failed: `x.code <> ${setAside} and not ${hasCancellation(axis)}`,
    cancelled: `(d.is_cancelled or x.code = ${setAside})`,
    succeededAfterCancel: `${hasReturned} and ${hasCancellation(axis)}`,
    failedAfterCancel: `x.code <> ${setAside} and ${hasCancellation(axis)}`,
  }[outcome]
}

type Alias = 'm' | 'q' | 'd' | 'x'

const states: Readonly<Record<MessageState, readonly [table: Alias, condition: string]>> = {
  awaiting: ['q', 'q.attempts = 0'],
  leased: ['q', 'q.lease_expires_at > now()'],
  retryScheduled: ['q', `q.attempts > 0 and not ${isHeld}`],
  succeeded: ['d', 'd.seq is not null'],
  parked: ['x', 'x.seq is not null'],
}

/** Divides states, by default all, into those that share a table. */
export function tablesOf(
  wanted: readonly MessageState[] = Object.keys(states) as MessageState[],
): MessageState[][] {
  return [...Map.groupBy(wanted, (state) => states[state][0]).values()]
}

/** The parts of a statement on the selected rows. */
export interface SelectionSql {
  readonly joins: string
  /** With `errors`, it also holds for some texts that only resemble a wanted one. */
  readonly condition: string
  /** Both, as `from` and `where` clauses. */
  readonly rows: string
  /** The sequence in the first table. */
  readonly seq: string
  readonly columns: Readonly<Record<'state' | 'group' | 'contract' | 'tenant', string>>
  readonly values: readonly unknown[]
  /** Adds a value, and returns its placeholder. */
  readonly bind: (value: unknown, type: string) => string
}

/** The four tables. The planner removes the joins that a statement does not use. */
export function joinsOf(axis: AxisNames, first: Alias = 'm'): string {
  const tables = { q: axis.queue, x: axis.dead, d: axis.done, m: axis.message }
  const joins = Object.entries(tables)
    .filter(([alias]) => alias !== first)
    .map(([alias, table]) => `left join ${table} ${alias} on ${alias}.seq = ${first}.seq`)
  return `${tables[first]} ${first} ${joins.join(' ')}`
}

/** Translates a selection. If its states have one table, it starts from that narrow table. */
export function selectionSql(axis: AxisNames, selection: RowSelection): SelectionSql {
  const { ids, sourceIds, contracts, tenants, groups, orderingKeys, causes, errors } = selection
  const { failureCode, encryptionKey, createdFrom, createdBefore, parked, idempotencyKeys, unchangedSince } =
    selection
  const wanted = selection.states?.map((state) => states[state])
  const [only = 'm', other] = new Set(wanted?.map(([table]) => table))
  const first = other === undefined ? only : 'm'
  const isWholeTable =
    first !== 'm' && Object.values(states).every((one) => one[0] !== first || wanted?.includes(one))
  const columns = {
    state: first === 'q' ? queuedState : stateOfMessage,
    group: first === 'q' ? 'q.group_name' : groupOf('m'),
    contract: 'm.contract_name',
    tenant: 'm.tenant',
  }
  const values: unknown[] = []
  const bind: SelectionSql['bind'] = (value, type) => `$${String(values.push(value))}::${type}`
  const among = (column: string, given: readonly string[]): string => {
    const texts = given.filter(isStorableText)
    // Only an equality lets an index return its rows in order.
    return `${column} = ${texts.length === 1 ? bind(texts[0], 'text') : `any (${bind(texts, 'text[]')})`}`
  }
  const hasOwnId = (texts: readonly string[]): string =>
    `m.id = ${anyUuid(bind(texts.filter(isUuid), 'uuid[]'))}`
  const mayBeIn = (table: Alias): boolean => wanted?.some(([one]) => one === table) ?? true
  const since = unchangedSince && bind(unchangedSince.toISOString(), 'timestamptz')
  const hasGroup = (names: readonly string[]): string =>
    among(columns.group, names.filter((name) => name !== '').map(storedGroup))
  const within = (time: string, from?: Date, before?: Date): (string | undefined)[] => {
    // Rounded as in the records, so that the time of a record selects it.
    const ms = `(date_part('epoch', ${time}) * 1000)::bigint`
    return [
      from && `${ms} >= ${bind(from.getTime(), 'bigint')}`,
      before && `${ms} < ${bind(before.getTime(), 'bigint')}`,
    ]
  }
  const condition = allOf([
    wanted && !isWholeTable && anyOf(wanted.map(([, isInState]) => isInState)),
    ids && hasOwnId(ids),
    sourceIds &&
      anyOf([
        ...sourceIds.map((id) => hasId('m', 'sourceId', id, (text) => bind(text, 'text'))),
        `${hasOwnId(sourceIds)} and not ${hasAnyId('m', 'sourceId')}`,
      ]),
    ...(['correlationId', 'causationId'] as const).map((field) => {
      const id = selection[field]
      return id !== undefined && hasId('m', field, id, (text) => bind(text, 'text'))
    }),
    idempotencyKeys &&
      `m.seq = any (array(${rowsWithKeys(axis, tenantsWithKeys(axis), `unnest(${bind(idempotencyKeys.filter(isStorableText), 'text[]')})`)}))`,
    parked &&
      mayBeIn('x') &&
      `(x.code ${parked === 'failed' ? '<>' : '='} ${literal(cancelledByOperator.code)}${first === 'x' ? '' : ' or x.seq is null'})`,
    since && `m.created_at < ${since}`,
    ...(['x', 'd'] as const).map(
      (table) => since && mayBeIn(table) && `(${table}.ended_at >= ${since}) is not true`,
    ),
    contracts && among(columns.contract, contracts),
    tenants && among(columns.tenant, tenants),
    groups && hasGroup(groups),
    orderingKeys && among('m.ordering_key', orderingKeys),
    selection.step !== undefined && among(currentStepOf(axis), [selection.step]),
    selection.outcome !== undefined && hasOutcome(axis, selection.outcome),
    failureCode !== undefined && among('x.code', [failureCode]),
    causes &&
      anyOf(
        causes.map(({ contractName, group, category, code }) =>
          allOf([
            among(columns.contract, [contractName]),
            hasGroup([group]),
            among(knownCategory, [category]),
            among('x.code', [code]),
          ]),
        ),
      ),
    errors &&
      anyOf([among('x.code', errors), `${lastError} like any (${bind(errors.map(likePattern), 'text[]')})`]),
    ...within(
      first === 'x' ? 'x.ended_at' : 'coalesce(x.ended_at, m.created_at)',
      selection.from,
      selection.before,
    ),
    ...within('d.ended_at', selection.handledFrom, selection.handledBefore),
    createdFrom && `m.created_at >= ${bind(createdFrom.toISOString(), 'timestamptz')}`,
    createdBefore && `m.created_at < ${bind(createdBefore.toISOString(), 'timestamptz')}`,
    encryptionKey !== undefined && needsKey(axis, bind(encryptionKey, 'text')),
  ])
  const joins = joinsOf(axis, first)
  return {
    joins,
    condition,
    rows: `from ${joins} where ${condition}`,
    seq: `${first}.seq`,
    columns,
    values,
    bind,
  }
}

/** The right side of a comparison with a list of ids. If the planner saw its length, it would walk the whole index for some hundreds. */
export function anyUuid(list: string): string {
  return `any (array(select unnest(${list})))`
}

/** Joins alternatives. */
export function anyOf(conditions: readonly string[]): string {
  return `(${['false', ...conditions].join(' or ')})`
}

function allOf(conditions: readonly (string | false | undefined)[]): string {
  return ['true', ...conditions].filter(Boolean).join(' and ')
}

function likePattern(part: string): string {
  return `%${part.replaceAll(/[%_\\]/gu, '\\$&').replaceAll('*', '%')}%`
}
