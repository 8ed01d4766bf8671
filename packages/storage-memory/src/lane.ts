import { keyParked } from '@litebus/core/internal'
import type { Row } from './row.ts'

/** The rows of one ordering key of one tenant. */
export interface Lane {
  readonly id: string
  /** Waiting and leased rows by sequence. */
  readonly rows: Row[]
  /** Rows under a lease; an expired one is ended by the next call that leases. */
  readonly leased: Set<Row>
  /** Dead letters that block the key; rows parked because of them are not among these. */
  readonly letters: Set<Row>
}

/** Names the lane of a message: an ordering key is scoped to its group and tenant. */
export function laneIdOf(message: {
  readonly group?: string
  readonly tenantId?: string
  readonly orderingKey?: string
}): string | undefined {
  return message.orderingKey === undefined
    ? undefined
    : `${message.group ?? ''}\0${message.tenantId ?? ''}\0${message.orderingKey}`
}

/** Inserts a row in sequence order: late commits and requeued dead letters may precede existing rows. */
export function insertInOrder(rows: Row[], row: Row): void {
  let index = rows.length
  while (index > 0 && (rows[index - 1]?.sequence ?? 0) > row.sequence) index -= 1
  rows.splice(index, 0, row)
}

/** Whether a dead letter blocks its key, as opposed to being set aside, or parked because of another one. */
export function blocksKey(row: Row): boolean {
  return row.isSetAside !== true && row.isKeyReleased !== true && row.failures.at(-1)?.code !== keyParked.code
}

/** The row that was stored first. */
export function earliest(rows: Iterable<Row>): Row | undefined {
  return [...rows].sort((a, b) => a.sequence - b.sequence)[0]
}
