/*
 * Chooses the indexes by which a scan finds its rows. The optimizer cannot be left to do this. It reads a whole table in the
 * order of its primary key to avoid sorting a few rows, and its statistics of a queue are often stale.
 */
import { defaultGroup, isUuid, type RowSelection, exactlyCounted } from '@litebus/core/internal'
import { Line, priorityLines } from '../schema/tables.ts'
import { allOf, binary, isAmong, literal, micros, nameOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, text, type Read } from '../sql/rows.ts'
import { joined } from '../database/selection-sql.ts'
import { keyNamesOfAllTenants } from '../append/slots.ts'
import { hasKeyOf } from '../sql/tenant-column.ts'

/** One range of an index. It may have more rows than are wanted. */
export interface Path {
  /** The tables of `joined`, in the order in which they are read. */
  readonly from: string
  readonly where: string
}

/** The columns of the index `kind`. A service has few combinations of them. */
interface Kind {
  readonly isCancelled: boolean
  readonly group: string
  readonly contract: string
}

/** The columns of the table `message` that have the name of a text, each with an index of its own. */
export type NamedColumn = 'ordering_key' | 'correlation' | 'causation' | 'source'

/** Each pair of a group and a tenant costs a statement to find, and a page of rows to read. */
const maxRanges = 32

/** With another condition, the ranges of `#pastBacklog` might be read to their ends, which the primary key does faster. */
function isAllSucceeded({ states, ...others }: RowSelection): boolean {
  return states?.join() === 'succeeded' && Object.values<unknown>(others).every((one) => one === undefined)
}

function isKindOf(
  groups: RowSelection['groups'],
  contracts: RowSelection['contracts'],
): (kind: Kind) => boolean {
  return ({ group, contract }) => (groups?.includes(group) ?? true) && (contracts?.includes(contract) ?? true)
}

/** The paths of one store. They are meant for one scan, because they remember which kinds of messages exist. */
export class Paths {
  readonly #t: Tables
  readonly #read: Read
  #kinds: Promise<readonly Kind[]> | undefined

  constructor(t: Tables, read: Read) {
    this.#t = t
    this.#read = read
  }

  /** Paths that together have every row of a selection. */
  async of(selection: RowSelection): Promise<readonly Path[]> {
    const { orderingKeys, states, tenants, groups, contracts, outcome, step } = selection
    const byId = this.byAnyId(selection)
    if (byId !== undefined) return byId
    const hasSuccesses = states?.includes('succeeded') ?? true
    const ofKeys = orderingKeys && this.named('ordering_key', orderingKeys)
    if (ofKeys !== undefined && (hasSuccesses || (await this.#hasShortHistory(ofKeys)))) return [ofKeys]
    const beforeDone = this.inLines(`line <= ${literal(Line.dead)}`)
    if (!hasSuccesses) return (await this.#besideBacklog(selection, beforeDone)) ?? [beforeDone]
    if ((step ?? selection.failureCode) !== undefined) return [beforeDone]
    if (outcome === 'cancelled')
      return [beforeDone, ...(await this.ofKinds(({ isCancelled }) => isCancelled))]
    if (outcome === 'succeededAfterCancel') return [this.#ofJobs()]
    if (tenants !== undefined) return this.ofTenants(tenants)
    if (selection.handledFrom !== undefined)
      return [await this.#endedSince(selection.handledFrom, selection.handledBefore)]
    if ((groups ?? contracts) === undefined)
      return (isAllSucceeded(selection) ? await this.#pastBacklog() : undefined) ?? [this.all()]
    const wanted = await this.ofKinds(isKindOf(groups, contracts))
    if (groups?.includes(defaultGroup) !== true) return wanted
    // A message without its payload can count as one of the default group; see `groupName`.
    return [
      ...wanted,
      this.inLines(`line = ${literal(Line.stripped)} AND NOT ${isAmong('grp', groups, literal)}`),
    ]
  }

  /** The paths of a selection that names an id or an idempotency key. */
  byAnyId({
    ids,
    sourceIds,
    correlationId,
    causationId,
    idempotencyKeys,
  }: RowSelection): readonly Path[] | undefined {
    if (ids !== undefined) return [this.ofIds(ids)]
    if (sourceIds !== undefined) return this.ofSources(sourceIds)
    if (correlationId !== undefined) return [this.named('correlation', [correlationId])]
    if (causationId !== undefined) return [this.named('causation', [causationId])]
    const { key, message, queue, side } = this.#t
    return idempotencyKeys?.map(keyNamesOfAllTenants).map(([first, last]) => ({
      from: `${key} k FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${message} m FORCE INDEX (PRIMARY) USING (id)
        STRAIGHT_JOIN ${queue} q FORCE INDEX (id) USING (id) LEFT JOIN ${side} s USING (seq)`,
      where: `k.name BETWEEN ${binary(first)} AND ${binary(last)}`,
    }))
  }

  all(): Path {
    return { from: joined(this.#t, 'PRIMARY'), where: 'TRUE' }
  }

  inLines(where: string): Path {
    return { from: joined(this.#t, 'line'), where }
  }

  ofIds(ids: readonly string[]): Path {
    return { from: joined(this.#t, 'id'), where: isAmong('q.id', ids.filter(isUuid), binary) }
  }

  /** The messages with these ids, and their copies. */
  ofSources(ids: readonly string[]): readonly Path[] {
    return [this.ofIds(ids), this.named('source', ids)]
  }

  named(column: NamedColumn, texts: readonly string[]): Path {
    const { message, queue, side } = this.#t
    return {
      from: `${message} m FORCE INDEX (${column}) STRAIGHT_JOIN ${queue} q FORCE INDEX (id) USING (id) LEFT JOIN ${side} s USING (seq)`,
      where: isAmong(column, texts, (one) => binary(nameOf(one))),
    }
  }

  async ofKinds(isWanted: (kind: Kind) => boolean): Promise<readonly Path[]> {
    return (await this.#allKinds()).filter(isWanted).map(({ isCancelled, group, contract }) => ({
      from: joined(this.#t, 'kind'),
      where: `is_cancelled = ${literal(Number(isCancelled))} AND grp = ${literal(group)} AND contract = ${literal(contract)}`,
    }))
  }

  /** The index `tenant` is made for the rows that are ready. It has all others under NULL, in the order of their sequence. */
  async ofTenants(tenants: readonly string[]): Promise<readonly Path[]> {
    const from = joined(this.#t, 'tenant')
    const groups = await this.#groups()
    const isReady = isAmong('ready_line', priorityLines, literal)
    return [
      {
        from,
        where: `${isReady} AND ${isAmong('grp', groups, literal)} AND ${isAmong('tenant', tenants, literal)}`,
      },
      ...groups.flatMap((group) => tenants.map((tenant) => this.#notReady(group, tenant))),
      {
        from,
        where: `(${isReady} OR ready_line IS NULL) AND ${isAmong('grp', groups, literal)}
          AND (${[...tenants.map((tenant) => `(${hasKeyOf(tenant)})`), 'FALSE'].join(' OR ')})`,
      },
    ]
  }

  #notReady(group: string, tenant: string): Path {
    return {
      from: joined(this.#t, 'tenant'),
      where: `ready_line IS NULL AND grp = ${literal(group)} AND tenant = ${literal(tenant)} AND ready_place IS NULL`,
    }
  }

  /**
   * Paths to the unfinished rows of a tenant, contract or group that pass the backlog of the others. Those of a tenant or
   * contract also have its history, so they are taken only if the backlog is long.
   */
  async #besideBacklog(
    { tenants, contracts, groups }: RowSelection,
    beforeDone: Path,
  ): Promise<readonly Path[] | undefined> {
    if ((tenants ?? contracts ?? groups) === undefined) return undefined
    const lines = Object.values(Line).filter((line) => line <= Line.dead)
    const ofGroups =
      groups && this.inLines(`${isAmong('line', lines, literal)} AND ${isAmong('grp', groups, literal)}`)
    const excess = await this.#read(`SELECT 1 FROM ${this.#t.queue} FORCE INDEX (line)
      WHERE ${(ofGroups ?? beforeDone).where} LIMIT 1 OFFSET ${literal(exactlyCounted)}`)
    if (excess.length === 0) return ofGroups && [ofGroups]
    if (tenants !== undefined) return this.ofTenants(tenants)
    return this.ofKinds(isKindOf(groups, contracts))
  }

  /** All rows except the ready ones, which can be a long backlog. Undefined if that takes too many ranges. */
  async #pastBacklog(): Promise<readonly Path[] | undefined> {
    const paths: Path[] = []
    for (let rest = 'TRUE'; paths.length <= maxRanges;) {
      const [row] = await this.#read(`SELECT grp, tenant FROM ${this.#t.queue} FORCE INDEX (tenant)
        WHERE ready_line IS NULL AND (${rest}) ORDER BY grp, tenant LIMIT 1`)
      if (row === undefined) return paths
      paths.push(this.#notReady(text(row.grp), text(row.tenant)))
      rest = `grp > ${literal(row.grp)} OR grp = ${literal(row.grp)} AND tenant > ${literal(row.tenant)}`
    }
    return undefined
  }

  async #hasShortHistory({ where }: Path): Promise<boolean> {
    const more = await this.#read(
      `SELECT 1 FROM ${this.#t.message} FORCE INDEX (ordering_key) WHERE ${where} LIMIT 1 OFFSET 1000`,
    )
    return more.length === 0
  }

  /** The rows that have a side row, as every workflow does. */
  #ofJobs(): Path {
    const { message, queue, side } = this.#t
    return {
      from: `${side} s FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${queue} q FORCE INDEX (PRIMARY) USING (seq) STRAIGHT_JOIN ${message} m FORCE INDEX (PRIMARY) USING (id)`,
      where: 'TRUE',
    }
  }

  async #endedSince(from: Date, before: Date | undefined): Promise<Path> {
    const hasEnded = allOf([
      isAmong('line', [Line.done, Line.stripped], literal),
      isAmong('grp', await this.#groups(), literal),
      `place >= ${literal(micros(from.getTime()))}`,
      before && `place < ${literal(micros(before.getTime()))}`,
    ])
    return this.inLines(`(${isAmong('line', [Line.ended, Line.handover], literal)} OR ${hasEnded})`)
  }

  async #groups(): Promise<string[]> {
    return [...new Set((await this.#allKinds()).map(({ group }) => group))]
  }

  #allKinds(): Promise<readonly Kind[]> {
    return (this.#kinds ??= readKinds(this.#t, this.#read))
  }
}

/** Steps through the index from one kind to the next. */
async function readKinds({ queue }: Tables, read: Read): Promise<readonly Kind[]> {
  const kinds: Kind[] = []
  for (let rest = 'TRUE'; ;) {
    const [row] =
      await read(`SELECT is_cancelled, grp, contract FROM ${queue} FORCE INDEX (kind) WHERE ${rest}
      ORDER BY is_cancelled, grp, contract LIMIT 1`)
    if (row === undefined) return kinds
    kinds.push({
      isCancelled: integer(row.is_cancelled) === 1,
      group: text(row.grp),
      contract: text(row.contract),
    })
    const [flag, group, contract] = [
      literal(integer(row.is_cancelled)),
      literal(row.grp),
      literal(row.contract),
    ]
    rest = `is_cancelled > ${flag} OR is_cancelled = ${flag} AND (grp > ${group} OR grp = ${group} AND contract > ${contract})`
  }
}
