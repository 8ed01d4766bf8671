/* Assembles the queries of operators. */
import {
  type BlockedKey,
  type Listed,
  type ListRange,
  type OperationsStore,
  type ServiceInstance,
} from '@litebus/core/adapter'
import { groupsOf } from '../admin/groups.ts'
import { listRedrives } from '../admin/redrive-audit.ts'
import { bareSummaryOf, operatorsReader, readMessages } from '../admin/seen-messages.ts'
import { weightedQueue, weightOf } from '../admin/weighted-queue.ts'
import { stateName } from '../database/selection-sql.ts'
import { awaitReplicaAlone } from '../database/await-replica.ts'
import type { Context } from '../database/context.ts'
import { isQueued } from '../database/queue-row.ts'
import type { Installation } from '../installation.ts'
import { readRows } from '../database/job-rows.ts'
import { Line, State } from '../schema/tables.ts'
import { allOf, beyond, isAmong, literal, now } from '../sql/literals.ts'
import { dateOf, integer, parsed, text } from '../sql/rows.ts'
import { readActivity } from './activity.ts'
import { isDue, isUnfinished } from './browse.ts'
import { createClaims } from './claims.ts'
import { diagnose } from './doctor/diagnose.ts'
import { readLogin, userOf } from './doctor/login.ts'
import { createFamilies } from './families.ts'
import { find } from './find.ts'
import { listTimers } from './pending-timers.ts'
import { createReplayStore } from './replay/replay-store.ts'
import { createReruns } from './reruns.ts'
import { readFronts } from './work-items.ts'
import { createWorkStore } from './work-store.ts'

export function createOperationsStore(installation: Installation): OperationsStore {
  const { inbox, outbox } = installation
  const read = operatorsReader(inbox)
  return {
    system: 'mysql',
    awaitStandby: () => awaitReplicaAlone(inbox),
    schemaName: () => installation.names.database,
    claims: createClaims(inbox),
    work: createWorkStore(installation),
    reruns: createReruns(inbox, outbox),
    families: createFamilies(inbox),
    replays: createReplayStore(installation),
    find: (axis, search, range) => find(installation[axis], search, range),
    async waitsFor(axis, id) {
      const context = installation[axis]
      const [row] = await readRows(read, context.t, [id])
      if (row === undefined || row.lane === null || !isQueued(row)) return undefined
      const { letter, first = row.seq } = (await readFronts(context, [row.lane])).get(row.lane) ?? {}
      const [seen] = await readMessages(context, (letter ?? first) === row.seq ? [] : [letter ?? first])
      return seen && bareSummaryOf(context, seen)
    },
    blockedKeys: (axis, range) => blockedKeys(installation[axis], range),
    async backlogs(axis) {
      const { from, estimated } = await weightedQueue(read, installation[axis].t)
      const rows = await read(`SELECT grp, ${weightOf(isDue)} AS due, SUM(${stateName} = 'leased') AS leased
        FROM ${from} WHERE ${isUnfinished} GROUP BY grp`)
      return rows.map(({ grp, due, leased }) => ({
        group: text(grp),
        due: integer(due),
        hasProcessor: integer(leased) > 0,
        ...(estimated.has(text(grp)) && { isEstimate: true }),
      }))
    },
    async hasProcessor(axis, group) {
      const { queue, side } = installation[axis].t
      const rows = await read(`SELECT 1 FROM ${queue} FORCE INDEX (line) LEFT JOIN ${side} USING (seq)
        WHERE line = ${literal(Line.leased)} AND grp = ${literal(group)} AND ${stateName} = 'leased' LIMIT 1`)
      return rows.length > 0
    },
    activity: (axis, windowMs, intervals) => readActivity(installation[axis], windowMs, intervals),
    async oldestPayloadAgeMs(axis) {
      const { t } = installation[axis]
      let ageMs = 0
      for await (const group of groupsOf(read, t, Line.done)) {
        const [row] = await read(`SELECT ${now} - MIN(place) AS age FROM ${t.queue} FORCE INDEX (line)
          WHERE line = ${literal(Line.done)} AND grp = ${literal(group)}`)
        ageMs = Math.max(ageMs, integer(row?.age) / 1000)
      }
      return ageMs
    },
    instances: async () =>
      (await read(`SELECT * FROM ${inbox.t.instance} WHERE expires_at > ${now} ORDER BY id LIMIT 1000`)).map(
        (row) => ({
          ...(parsed(row.profile) as ServiceInstance),
          seenAt: dateOf(integer(row.seen_at)),
          user: userOf(row.user),
        }),
      ),
    timers: (...given) => listTimers(inbox, ...given),
    redrives: (range) => listRedrives(inbox, range),
    user: async () => (await readLogin((sql) => inbox.database.read('read the user', sql))).user,
    diagnose: (users) => diagnose(installation, users),
  }
}

async function blockedKeys(context: Context, { limit, after }: ListRange): Promise<Listed<BlockedKey>[]> {
  const { queue } = context.t
  const rows = await operatorsReader(
    context,
  )(`SELECT first_seq, letters, (SELECT COUNT(*) FROM ${queue} q FORCE INDEX (lane)
      WHERE q.lane = page.lane AND ${isAmong('turn', [State.leased, State.waiting], literal)}) AS waiting
    FROM (SELECT lane, MIN(seq) AS first_seq, COUNT(*) AS letters FROM ${queue} FORCE INDEX (line)
      WHERE line BETWEEN ${literal(Line.ended)} AND ${literal(Line.dead)} AND turn = ${literal(State.dead)} GROUP BY lane
      HAVING ${allOf([beyond('first_seq', '>', after)])} ORDER BY first_seq LIMIT ${literal(limit)}) page ORDER BY first_seq`)
  const counts = new Map(rows.map((row) => [integer(row.first_seq), row]))
  return (await readMessages(context, [...counts.keys()])).map((seen) => {
    const { letters, waiting } = counts.get(seen.row.seq) ?? {}
    return {
      item: {
        blockedBy: bareSummaryOf(context, seen),
        deadLetters: integer(letters),
        waiting: integer(waiting),
      },
      position: [String(seen.row.seq)],
    }
  })
}
