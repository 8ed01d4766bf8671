import type {
  OperationsStore,
  PendingTimer,
  ServiceInstance,
  SignalOutcome,
  WorkStore,
} from '@litebus/core/adapter'
import { definedOptions, defaultGroup } from '@litebus/core/internal'
import { audit, createActionLists } from '../admin/action-log.ts'
import { awaitStandbyAlone } from '../sql/await-standby.ts'
import { weightedQueue, weightOf } from '../admin/weighted-queue.ts'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { createErasure } from '../erasure/erasure.ts'
import { signalCall, signalValues } from '../jobs/send-signal.ts'
import type { PartitionWatch } from '../partition/watch.ts'
import { createReplayStore } from '../replay/replay-store.ts'
import { isPending, isTrigger, standsForTimer, versionOfTimer } from '../schema/current/timer-tables.ts'
import { keyOfBytes } from '../schema/encrypted-sql.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { createActions, type Write } from './actions.ts'
import { readActivity } from './activity.ts'
import { createBrowsing } from './browse.ts'
import { createClaims } from './claims.ts'
import { diagnose } from './diagnose.ts'
import { createFamilies } from './families.ts'
import { enqueueCallers } from './function-access.ts'
import { createHistory } from './history.ts'
import { createListDetails, hasProcessor } from './list-details.ts'
import { blockedKeys, findMessages, narrowsSearch, waitsFor } from './messages.ts'
import { createReruns } from './reruns.ts'
import { createPayloadScan } from './scan-payloads.ts'
import { readKeyUses, readVersionUses } from './uses.ts'
import { milliseconds } from '../sql/time-sql.ts'

/** Creates the queries of operators. `migrated` rejects while the schema is not up to date. */
export function createOperationsStore(
  database: Database,
  names: Names,
  migrated: () => Promise<void>,
  watch: PartitionWatch,
): OperationsStore {
  const readWith =
    (settings: Record<string, string>): Run =>
    async (text, values) => {
      await migrated()
      return withPlannerSettings(database, 'inspect the storage', settings, watch)(text, values)
    }
  const read = readWith({})
  // A plan reads some hundreds of ids at a time. A scan of a table for each of those pages would take quadratic time.
  const byIndex = readWith({ enable_seqscan: 'off', enable_hashjoin: 'off', enable_mergejoin: 'off' })
  const write: Write = async (work) => {
    await migrated()
    // The transaction of a handler may hold a row for long, and this one holds key mutexes while it waits.
    return database.contended({ doing: 'change the storage for an operator', limitMs: 3000 }, async (run) => {
      await run("select set_config('jit', 'off', true)", [])
      return work(run)
    })
  }
  return {
    work: {
      ...createBrowsing({ read, byIndex, aggregate: readWith({ enable_sort: 'off' }) }, names),
      ...createListDetails(byIndex, names),
      ...createActions(read, write, names),
      ...createAuditedSignals(write, names),
      ...createActionLists(read, names),
      ...createErasure({ names, watch, read: readWith({ enable_seqscan: 'off' }), write }),
      ...createHistory(read, write, names),
      scanPayloads: createPayloadScan(readWith({ enable_seqscan: 'off', enable_hashjoin: 'off' }), names),
      keyUses: () => readKeyUses(readWith({ enable_seqscan: 'off' }), names),
      versionUses: (maxRows) => readVersionUses(readWith({ enable_seqscan: 'off' }), names, maxRows),
      async firedTimers(key) {
        const rows = await read(
          `select t.message_id::text from ${names.timer} t where t.key = $1::text and not ${isPending}
          order by t.fired_at desc limit 100`,
          [key],
        )
        return rows.flatMap(([id]) => id ?? [])
      },
    },
    claims: createClaims(read, write, names),
    reruns: createReruns(byIndex, write, names),
    families: createFamilies(readWith({ enable_seqscan: 'off' }), write, names),
    awaitStandby: () => awaitStandbyAlone(database),
    schemaName: () => names.schemaName,
    find: (axis, search, range) => findMessages(read, names, axis, { ...search, ...range }),
    narrowsSearch: (search) => narrowsSearch(read, names, search),
    waitsFor: (axis, id) => waitsFor(read, names[axis], id),
    blockedKeys: (axis, range) => blockedKeys(read, names[axis], range),
    activity: (axis, windowMs, intervals) => readActivity(read, names[axis], { windowMs, intervals }),
    diagnose: (users) => diagnose(database, names, users),
    enqueueCallers: () =>
      enqueueCallers((text, values) => database.read('read the grants', text, values), names),
    user: async () => String((await database.read('read the user', 'select current_user::text', []))[0]?.[0]),
    replays: createReplayStore(database, names, migrated, watch),
    async backlogs(axis) {
      const rows = await read(
        `select nullif(q.group_name, ''), ${weightOf('coalesce(q.lease_expires_at, q.due_at, now()) <= now()')}::text,
          (bool_or(q.lease_expires_at > now()) or exists (select from ${names.sleeper} s
            where s.axis = $1::text and s.group_name = q.group_name and s.expires_at > now()))::text, bool_or(q.is_estimate)::text
        from ${weightedQueue(names[axis])} q group by q.group_name order by q.group_name`,
        [axis],
      )
      return rows.map(([group, due, hasProcessor, isEstimate]) => ({
        group: group ?? defaultGroup,
        due: Number(due),
        hasProcessor: hasProcessor === 'true',
        ...(isEstimate === 'true' && { isEstimate: true }),
      }))
    },
    hasProcessor: (axis, group) => hasProcessor(byIndex, names, axis, group),
    async oldestPayloadAgeMs(axis) {
      const [row] = await read(
        `select ${milliseconds('now() - min(d.ended_at)')} from ${names[axis].done} d where not d.payload_deleted`,
        [],
      )
      return Number(row?.[0] ?? 0)
    },
    async instances() {
      const rows = await read(
        `select i.profile::text, ${milliseconds('i.seen_at')}, i.role_name from ${names.instance} i
        where i.expires_at > now() order by i.id limit 1000`,
        [],
      )
      return rows.map(([profile, seenAt, user]) => ({
        ...(JSON.parse(String(profile)) as ServiceInstance),
        seenAt: new Date(Number(seenAt)),
        user: String(user),
      }))
    },
    async timers(key, { limit, after }, withVersions = false, messagesOf) {
      const [dueMicros = null, lastKey = '', contract = '', tenant = ''] = after ?? []
      const rows = await read(
        `select (extract(epoch from t.due_at) * 1000000)::bigint::text, t.key, t.contract_name, t.tenant,
          case when t.fired_at is not null then t.recurrence end, t.trigger_key, ${keyOfBytes('t.body')}, ${versionOfTimer('t')}
          ${messagesOf ? `, t.message, encode(t.body, 'base64')` : ''} from ${names.timer} t
        where ${standsForTimer(names)} and ($1::text is null or t.key = $1::text or (t.trigger_key = $1::text and ${isTrigger})) and ($2::text is null
          or (t.due_at, t.key, t.contract_name, t.tenant)
            > (timestamptz 'epoch' + ($2::text || ' microseconds')::interval, $3::text, $4::text, $5::text))
          and ($7::text is null or t.contract_name in (select jsonb_array_elements_text($7::text::jsonb)))
        order by t.due_at, t.key, t.contract_name, t.tenant limit $6::integer`,
        [
          key ?? null,
          dueMicros,
          lastKey,
          contract,
          tenant,
          limit,
          messagesOf ? JSON.stringify(messagesOf) : null,
        ],
      )
      return rows.map((row) => {
        const position = row.slice(0, 4) as [dueMicros: string, key: string, contract: string, tenant: string]
        const item = definedOptions<PendingTimer>({
          contractName: position[2],
          contractVersion: withVersions ? Number(row[7]) : undefined,
          key: row[5] ?? position[1],
          tenantId: position[3] === '' ? undefined : position[3],
          dueAt: new Date(Number(position[0]) / 1000),
          recurrence: row[4] ?? undefined,
          encryptionKey: row[6] ?? undefined,
          message: messagesOf
            ? {
                id: (JSON.parse(String(row[8])) as { id: string }).id,
                body: Buffer.from(String(row[9]), 'base64'),
              }
            : undefined,
        })
        return { item, position }
      })
    },
    async redrives({ limit, after }) {
      // Steps through the index from one redrive to the next.
      const first = (condition: string): string =>
        `(select * from ${names.redrive} f where ${condition} order by f.redrive_id, f.id limit 1)`
      const rows = await read(
        `with recursive r as (${first('true')} union all select n.* from r, lateral ${first('f.redrive_id > r.redrive_id')} n)
        select p.id::text, p.redrive_id, ${milliseconds('p.at')}, p.approver, p.reason, p.target,
          (select count(*) from ${names.redrive} s where s.redrive_id = p.redrive_id and s.step = 'settled')::text,
          (select count(*) from ${names.redrive} s where s.redrive_id = p.redrive_id and s.step = 'settled' and s.is_relative)::text
        from (select * from r where $1::bigint is null or r.id < $1::bigint order by r.id desc limit $2::integer) p
        order by p.id desc`,
        [after?.[0] ?? null, limit],
      )
      return rows.map(([id, redriveId, at, approver, reason, target, settled, relatives]) => ({
        item: {
          first: {
            redriveId: String(redriveId),
            at: new Date(Number(at)),
            approver: String(approver),
            reason: String(reason),
            ...(target == null ? {} : { target }),
          },
          settled: Number(settled),
          ...(relatives !== '0' && { relatives: Number(relatives) }),
        },
        position: [String(id)],
      }))
    },
  }
}

function createAuditedSignals(write: Write, names: Names): Pick<WorkStore, 'signal'> {
  return {
    signal: (signal, note) =>
      write(async (run) => {
        const [[outcome] = []] = await run(`select ${signalCall(names.inbox)}`, signalValues(signal))
        if (outcome === 'sent')
          await audit(run, names, {
            ...note,
            action: 'runNow',
            signal: signal.name,
            axis: 'inbox',
            messageIds: [signal.jobId],
          })
        return outcome as SignalOutcome
      }),
  }
}
