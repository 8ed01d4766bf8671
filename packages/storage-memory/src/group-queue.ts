import { DueHeap } from './due-heap.ts'
import type { Lane } from './lane.ts'
import type { Row } from './row.ts'

/** The waiting and leased rows of one handler group. */
export class GroupQueue {
  /** Waiting rows without an ordering key; may contain purged rows. */
  readonly due: DueHeap = new DueHeap()
  /** Leased rows without an ordering key. */
  readonly leased: Set<Row> = new Set<Row>()
  /** Rows without an ordering key that wait after they lost a lease. */
  readonly lost: Set<Row> = new Set<Row>()
  readonly lanes: Map<string, Lane> = new Map<string, Lane>()
  /** Alternates, so that rows with and without an ordering key cannot starve each other. */
  lanesFirst = true
}
