import type { Clock } from '@litebus/core'
import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** SQL for the text `false` in a store that has never been a partition. It needs no privilege on the table, which may be missing. */
export function mayBePartition({ partition }: Names): string {
  return `coalesce(pg_relation_size(to_regclass(${literal(partition)})) > 0, false)::text`
}

/** Notices that a store has become a partition, without a statement of its own. */
export interface PartitionWatch {
  /** Runs a `select` that reads no table, and looks for a record in the same statement. */
  readonly along: (run: Run) => Run
  /** Whether it has found that the store may be a partition. */
  readonly hasSeen: () => boolean
  /** Looks with a statement of its own, unless it has looked within the last ten seconds. */
  readonly refresh: (run: Run) => Promise<void>
}

const maxAgeMs = 10_000

/** Creates the watch of a store, which has seen nothing at first. */
export function createPartitionWatch(names: Names, clock: Clock): PartitionWatch {
  let hasSeen = false
  let lookedAt = -Infinity
  const along: PartitionWatch['along'] = (run) => async (text, values) => {
    const rows = await run(
      `select ${mayBePartition(names)} as may_be_partition, s.* from (${text}) s`,
      values,
    )
    hasSeen ||= rows[0]?.[0] === 'true'
    lookedAt = clock.monotonic()
    return rows.map((row) => row.slice(1))
  }
  return {
    along,
    hasSeen: () => hasSeen,
    async refresh(run) {
      if (!hasSeen && clock.monotonic() - lookedAt >= maxAgeMs) await along(run)('select', [])
    },
  }
}
