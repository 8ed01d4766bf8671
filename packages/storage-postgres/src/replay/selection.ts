import type { ReplayFilter } from '@litebus/core/adapter'
import { receiverTopic, defaultGroup, failurePrefix, sagaPrefix, streamTopic } from '@litebus/core/internal'
import {
  groupOf,
  hasField,
  hasFieldText,
  hasIdPrefix,
  hasSagaKey,
} from '../schema/current/message-columns.ts'
import { literal, type AxisNames, type Names } from '../sql/names.ts'

/** The sequences above `after`, up to and including `to`. */
export interface Window {
  readonly after: string
  readonly to: string
}

/** The axis of a replay, and the table whose rows it reads. */
export function sourceOf(
  names: Names,
  { group }: ReplayFilter,
): { readonly axis: AxisNames; readonly table: string } {
  return group === undefined
    ? { axis: names.outbox, table: names.outbox.done }
    : { axis: names.inbox, table: names.inbox.message }
}

/** Builds the conditions of one statement for a filter, on the messages `m`, and collects their parameters. */
export class Selection {
  readonly values: unknown[] = []
  readonly #names: Names
  readonly #filter: ReplayFilter

  constructor(names: Names, filter: ReplayFilter) {
    this.#names = names
    this.#filter = filter
  }

  /** Adds a parameter, and returns its placeholder. */
  bind(value: unknown, type: string): string {
    return `$${String(this.values.push(value))}::${type}`
  }

  /** The `from` and `where` clauses for the rows `d` of a window that match times, ids, keys and tenants. */
  rows({ after, to }: Window, table: string = sourceOf(this.#names, this.#filter).table): string {
    const { from, before, ids, orderingKeys, tenants, group, plan } = this.#filter
    const storedAt = 'extract(epoch from m.created_at) * 1000'
    const conditions = [
      `d.seq > ${this.bind(after, 'bigint')} and d.seq <= ${this.bind(to, 'bigint')}`,
      from && `${storedAt} >= ${this.bind(from.getTime(), 'bigint')}`,
      before && `${storedAt} < ${this.bind(before.getTime(), 'bigint')}`,
      plan && this.#isPlanned(plan.at),
      ids && `array[m.id::text, m.source_id] && ${this.bind(ids, 'text[]')}`,
      orderingKeys && `m.ordering_key = any (${this.bind(orderingKeys, 'text[]')})`,
      tenants && `m.tenant = any (${this.bind(tenants, 'text[]')})`,
      group !== undefined && this.#isOfOtherGroup(group),
    ]
    const { message } = sourceOf(this.#names, this.#filter).axis
    return `from ${table} d cross join lateral (select * from ${message} m where m.seq = d.seq offset 0) m
      where ${conditions.filter(Boolean).join(' and ')}`
  }

  /** Whether contract, stream and receiver match. The topic is deleted with the payload. */
  isSelected(): string {
    const { contracts } = this.#filter
    const topics = topicsOf(this.#filter)
    const hasTopic =
      topics &&
      `m.body is null or exists (select from unnest(${this.bind(topics, 'text[]')}) t(topic) where ${hasFieldText('m', 't.topic')})`
    return `(${contracts ? `m.contract_name = any (${this.bind(contracts, 'text[]')})` : 'true'} and (${hasTopic ?? 'true'}))`
  }

  /** Whether a later message replaces it. */
  isSuperseded(): string {
    const { newestOnly = [], group } = this.#filter
    const { message, dead } = sourceOf(this.#names, this.#filter).axis
    // A dead letter of the outbox may never be published. In the inbox, a later row may be a copy of this or an older message.
    const counts =
      group === undefined
        ? `not exists (select from ${dead} x where x.seq = n.seq)`
        : `coalesce(n.source_id, n.id::text) <> coalesce(m.source_id, m.id::text) and ${standsForMessage(message, 'n')}
          and (${groupOf('n')} = ${groupOf('m')} or not ${hasField('n', 'replayId')})`
    const sets = newestOnly.map((contracts) => {
      const set = this.bind(contracts, 'text[]')
      return `m.contract_name = any (${set}) and exists (select from ${message} n where n.ordering_key = m.ordering_key
        and n.seq > m.seq and n.tenant = m.tenant and n.contract_name = any (${set}) and ${counts} offset 0)`
    })
    return `(${sets.join(' or ') || 'false'})`
  }

  /** A row that is not done is in the queue of another replay. */
  #isPlanned(at: Date): string {
    const end = this.bind(at.getTime() + 1, 'bigint')
    const isBefore = (time: string): string => `extract(epoch from ${time}) * 1000 < ${end}`
    if (this.#filter.group !== undefined) return isBefore('m.created_at')
    return `${isBefore('m.created_at')} and (${hasField('m', 'replayId')}
      or (select ${isBefore('e.ended_at')} from ${this.#names.outbox.done} e where e.seq = m.seq))`
  }

  #isOfOtherGroup(group: string): string {
    const name = this.bind(group, 'text')
    return `coalesce(nullif(${groupOf('m')}, ''), '${defaultGroup}') <> ${name} and ${standsForMessage(this.#names.inbox.message, 'm')}
      and m.contract_name = any (array(select s.contract_name from ${this.#names.subscription} s where s.group_name = ${name}
        and not starts_with(s.contract_name, ${literal(failurePrefix)}) and not starts_with(s.contract_name, ${literal(sagaPrefix)})))`
  }
}

/**
 * Whether an inbox row is as close to its message as those of the other groups. A replayed row has lost the position of
 * the message, and that of a saga its ordering key.
 */
function standsForMessage(table: string, row: string): string {
  const distance = (alias: string): string =>
    `case when ${hasField(alias, 'replayId')} then 2 else 0 end
      + case when ${hasSagaKey(alias)} then 1 else 0 end`
  const id = `coalesce(${row}.source_id, ${row}.id::text)`
  const hasCloser = (link: string): string =>
    `exists (select from ${table} o where ${link} and o.tenant = ${row}.tenant and o.contract_name = ${row}.contract_name
      and o.body is not null and ${isFirstRow('o')} and (${distance('o')}, o.seq) < (${distance(row)}, ${row}.seq) offset 0)`
  const bySource = `${hasIdPrefix('o', 'sourceId', `left(${id}, 100)`)} and coalesce(o.source_id = ${id}, true)`
  const byId = `o.id = substring(${row}.source_id from '^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$')::uuid`
  return `${isFirstRow(row)} and (${distance(row)} = 0 or not (${hasCloser(byId)} or ${hasCloser(bySource)}))`
}

/** Whether a row of the queue waits for the time that its sender has set. */
export function isDelayed(row: string): string {
  return `(${row}.due_at > now() and ${row}.attempts = 0 and ${row}.was_released is not true)`
}

/** False for the row of a timer, and for one that was forwarded or kept. */
function isFirstRow(row: string): string {
  return `not (${hasField(row, 'topic')} or ${hasField(row, 'originalId')})`
}

/** The metadata must contain one of these texts; undefined for any topic. */
function topicsOf({ streams, to, contracts, ids, group }: ReplayFilter): string[] | undefined {
  const exactly = (topic: string): string => `"topic":${JSON.stringify(topic)}`
  const anyStream = `"topic":"${streamTopic}`
  if (streams !== undefined) return streams.map((stream) => exactly(streamTopic + stream))
  if (to !== undefined) return [anyStream, exactly(receiverTopic + to)]
  return (contracts ?? ids ?? group) === undefined ? [anyStream] : undefined
}
