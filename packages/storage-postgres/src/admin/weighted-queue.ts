/*
 * Lets a statement count the rows of a queue in bounded time, however long the queue is.
 *
 * The statement reads `weightedQueue` in place of the queue, and adds up the column `weight` in place of counting rows.
 * A kind (a group and a contract) with at most 10,000 rows is read whole, and each of its rows has the weight 1. So a
 * small group stays exact beside a large backlog. Of a larger kind, these rows are read:
 *
 * - With the weight 1: its oldest rows, and the first due and the first delayed rows of each line of its group. They
 *   include the running messages, the next retries and the oldest due message.
 * - The rows in a random sample of the pages of the table. If the sample has one page in 40, each has the weight 40.
 */
import { exactlyCounted } from '@litebus/core/internal'
import { lineOrder, place } from '../schema/current/line.ts'
import { isOfKind, kindsInQueue, orderInKind } from '../schema/current/queue-kinds.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import { eachPriority } from '../sql/stored-message.ts'

/** The rows that are read at the front of a line, and at the front of its delayed part. */
const front = '2500'

/** About 20,000 rows. */
const sampledPages = '1000'

/** The columns of a queue row `q` that the subqueries of this file have. */
export function queueColumns({ axis }: AxisNames): string {
  return `q.seq, q.group_name, q.contract, q.tenant, q.line_tenant, q.lane, q.attempts, q.due_at, q.lease_expires_at${axis === 'inbox' ? ', q.lifetime' : ''}`
}

/** A query for the first due and the first delayed rows of each line. `groups` is a query with the column `group_name`. */
export function frontsOfLines(names: AxisNames, groups: string): string {
  return ['<=', '>']
    .map(
      (
        comparison,
      ) => `select q.* from (${groups}) g, ${eachPriority}, lateral (select ${queueColumns(names)} from ${names.queue} q
        where q.group_name = g.group_name and q.priority = p_priority and not q.is_asleep and ${place} ${comparison} now()
        order by ${lineOrder} limit ${front}) q`,
    )
    .join(' union all ')
}

/** A subquery with rows of the queue, their `weight`, and `is_estimate` for those of a large kind. `kinds` is a condition on the kinds `k` that it covers. */
export function weightedQueue(names: AxisNames, kinds = 'true'): string {
  const { queue } = names
  const columns = queueColumns(names)
  const limit = String(exactlyCounted)
  const pages = `pg_relation_size(${literal(queue)}::regclass) / current_setting('block_size')::float8`
  const weight = `greatest(1, ${pages} / ${sampledPages})`
  const isLarge = '(q.group_name, q.contract) in (select * from large)'
  return `(with recursive ${kindsInQueue(names)},
    oldest as materialized (select q.* from (select * from k where ${kinds} offset 0) k, lateral (
      select ${columns} from ${queue} q where ${isOfKind} order by ${orderInKind} limit ${limit} + 1) q),
    large as materialized (select group_name, contract from oldest group by 1, 2 having count(*) > ${limit})
    select distinct on (q.seq) q.*, ${isLarge} as is_estimate from (
      select q.*, 1::float8 as weight from oldest q
      union all select f.*, 1 from (${frontsOfLines(names, 'select distinct group_name from large')}) f
      union all select ${columns}, (select ${weight}) from ${queue} q tablesample system (100 / ${weight}) repeatable (0)
        where exists (select from large) and ${isLarge}) q
    order by q.seq, q.weight)`
}

/** Counts the rows `q` of {@link weightedQueue} that meet a condition. */
export function weightOf(condition = 'true'): string {
  return `coalesce(sum(q.weight) filter (where ${condition}), 0)::bigint`
}
