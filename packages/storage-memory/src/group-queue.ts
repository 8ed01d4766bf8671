import type { Priority } from '@litebus/core'
import { PriorityTurns } from '@litebus/core/internal'
import { DueRows } from './due-rows.ts'
import { GroupLimits } from './group-limits.ts'
import type { Lane } from './lane.ts'
import type { Row } from './row.ts'
import { TenantCounters } from './tenant-counters.ts'
import { TenantTurns } from './tenant-turns.ts'
import { Tickets } from './tickets.ts'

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
  readonly tickets: Tickets = new Tickets()
  /** The `version` of its line of tickets. */
  wakes = 0
  readonly tenants: TenantCounters = new TenantCounters(this.tickets)
  readonly priorities: PriorityTurns = new PriorityTurns()
  readonly turns: Readonly<Record<Priority, TenantTurns>> = {
    high: new TenantTurns(),
    normal: new TenantTurns(),
    low: new TenantTurns(),
  }
}
