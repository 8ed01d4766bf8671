import { DueRows } from './due-rows.ts'
import { GroupLimits } from './group-limits.ts'
import type { Lane } from './lane.ts'
import type { Row } from './row.ts'
import { TenantTurns } from './tenant-turns.ts'

/** The waiting and leased rows of one handler group. */
export class GroupQueue {
  /** Waiting rows without an ordering key. */
  readonly due: DueRows = new DueRows()
  /** Leased rows without an ordering key. */
  readonly leased: Set<Row> = new Set<Row>()
  /** Rows without an ordering key that wait after they lost a lease. */
  readonly lost: Set<Row> = new Set<Row>()
  readonly lanes: Map<string, Lane> = new Map<string, Lane>()
  readonly limits: GroupLimits = new GroupLimits()
  readonly turns: TenantTurns = new TenantTurns()
}
