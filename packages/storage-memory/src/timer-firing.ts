/* What firing does to one timer. */
import type { Clock } from '@litebus/core'
import { bodyDigest, type FireOptions, type NewMessage, type UnstartedRow } from '@litebus/core/adapter'
import { defaultGroup, mergeTick } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import type { Timer, TimerTable } from './timer-table.ts'
import type { OpenTransaction } from './transaction.ts'

interface Taking extends FireOptions {
  readonly rowsOf: (message: NewMessage) => readonly NewMessage[]
  /** Collects the rows of the ticks, for `appendTimers`. */
  readonly tickRows: Map<string, readonly NewMessage[]>
}

interface Firing {
  /** See `TimerStore.findUnstarted`. */
  readonly findUnstarted: (rowIds: readonly string[]) => UnstartedRow[]
  /** See `TimerStore.isUnderWay`. */
  readonly isUnderWay: (rowIds: readonly string[]) => boolean
  /** Marks a timer as fired, or advances its series. Returns the message to append. */
  readonly take: (
    timer: Timer & { readonly name: string; readonly message: NewMessage },
    fired: { readonly at: number; readonly firingId: string },
    taking: Taking,
    transaction: OpenTransaction,
  ) => NewMessage | undefined
}

/** Creates the steps of a firing on the timers of one inbox. */
export function createFiring(state: AxisState, table: TimerTable, clock: Clock): Firing {
  const { timers } = table
  const findUnstarted = (rowIds: readonly string[]): UnstartedRow[] =>
    rowIds.flatMap((id) => {
      const row = state.byId.get(id)
      return row?.place === 'queue' && row.attempts === 0 && row.wasReleased !== true
        ? { id, group: row.message.group ?? defaultGroup }
        : []
    })
  const hasBegun = ({ attempts, steps, wasReleased = false, dueAt }: Row): boolean =>
    attempts > 0 || steps !== undefined || (wasReleased && dueAt > clock.now())
  const isUnderWay = (rowIds: readonly string[]): boolean =>
    rowIds.some((id) => {
      const row = state.byId.get(id)
      if (row?.place !== 'queue') return false
      const first = state.laneOf(row)?.rows[0] ?? row
      return hasBegun(row) || (first.message.contractName === row.message.contractName && hasBegun(first))
    })
  const hasPayloadOf = (rowId: string, { body, contractVersion }: NewMessage): boolean => {
    const row = state.byId.get(rowId)?.message
    return row?.contractVersion === contractVersion && bodyDigest(row.body) === bodyDigest(body)
  }
  const take: Firing['take'] = (
    { name, message, ...timer },
    fired,
    { tickOf, onMerge, rowsOf, tickRows },
    transaction,
  ) => {
    const { series, key = '' } = timer
    if (series === undefined || tickOf === undefined) {
      timers.write(name, { ...timer, ...fired, firedMessageId: message.id }, transaction)
      return message
    }
    const {
      tickAt,
      dueAt,
      message: due,
      isOwed = false,
      waitsForUnstarted = false,
      merges = false,
    } = tickOf({ ...series, key, message, dueAt: timer.at })
    const maySkip = series.skipsOverlap === true && !isOwed
    const { tickIds: previous = [] } = timer
    const isSkipped = maySkip && (waitsForUnstarted ? isUnderWay(previous) : previous.some(table.isQueued))
    const tick = isSkipped ? undefined : due
    const equal = merges ? timer.tickIds?.filter((id) => hasPayloadOf(id, message)) : undefined
    const merged = tick && mergeTick(rowsOf(tick), findUnstarted(equal ?? []), onMerge)
    const tickIds = merged?.rowIds ?? timer.tickIds
    timers.write(name, { key, message, at: dueAt, series: { ...series, tickAt }, tickIds }, transaction)
    if (tick === undefined || !merged?.rows.length) return undefined
    tickRows.set(tick.id, merged.rows)
    return tick
  }
  return { findUnstarted, isUnderWay, take }
}
