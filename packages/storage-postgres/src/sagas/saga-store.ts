import type { SagaKey, SagaProgress, SagaRecord, SagaStatus, SagaStore } from '@litebus/core/adapter'
import { isUuid, sagaPrefix } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { blockingLetters, rowsOfLane } from '../schema/current/function-parts.ts'
import { groupOf, hasField, hasFieldText, hasSagaKey } from '../schema/current/message-columns.ts'
import { isUnkeyed, sagaJson } from '../schema/current/sagas.ts'
import { sagaNeedsKey } from '../schema/encrypted-sql.ts'
import type { Names } from '../sql/names.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { plainArray } from '../sql/statement.ts'
import { laneIdOf, laneIdSql } from '../sql/stored-message.ts'
import { olderThan } from '../sql/time-sql.ts'
import { evaluate, HeldTransactionEnded, holdTransaction } from '../transaction/callers-transaction.ts'

const keyArguments = '$1::text, $2::text, $3::text'
const isInstance = `(s.key, s.saga, s.tenant) = (${keyArguments})`
const keyValues = ({ key, saga, tenantId = '' }: SagaKey): string[] => [key, saga, tenantId]
/** The current role, unless it can write a table. Without access to the schema, looking the table up would fail. */
const restrictedRole = `case when not has_schema_privilege($1::text, 'usage') then current_setting('role')
  when not has_table_privilege($2::text, 'update') then current_setting('role') else '' end`

/** Builds the saga instances of an installation. `migrated` rejects while the schema is not. */
export function createSagaStore(
  database: Database,
  names: Names,
  migrated: () => Promise<void>,
): SagaStore<PostgresTransaction> {
  const select = async (text: string, values: readonly unknown[]): Promise<SagaRecord[]> => {
    await migrated()
    return (await database.read('read sagas', text, values)).map(([json]) => recordOf(String(json)))
  }
  const listWhere =
    (condition: string): SagaStore['listStuck'] =>
    async ({ key, saga, tenant, status, encryptionKey, ids }, { limit, after }) => {
      const records = await select(
        `select ${sagaJson({ withBody: false })} from ${names.saga} s
        where ($1::text is null or s.key = $1) and ($2::text is null or s.saga = $2) and ($3::text is null or s.tenant = $3)
          and ($4::text is null or s.status = $4) and ($5::uuid is null or s.id > $5) and ${condition}
          and ($7::text is null or ${sagaNeedsKey('s', '$7')}) and ($8::uuid[] is null or s.id = any ($8))
        order by s.id limit $6::integer`,
        [key, saga, tenant, status, after?.find(isUuid), limit, encryptionKey, ids].map(
          (value) => value ?? null,
        ),
      )
      return records.map((item) => ({ item, position: ['0', item.id] }))
    }
  return {
    async lock(key, transaction) {
      const json = await call(transaction, `${names.fn('saga_lock')}(${keyArguments})`, keyValues(key))
      return json === '' ? undefined : recordOf(json)
    },
    async save(record, jobIds, transaction) {
      const { id, status, correlationId, version, progress, body } = record
      await call(
        transaction,
        `${names.fn('saga_save')}(${keyArguments}, $4::text::uuid, $5::text, $6::text, $7::text::integer, $8::text::json,
          decode($9::text, 'base64'), $10::text::uuid[])`,
        [
          ...keyValues(record),
          id,
          status,
          correlationId.replaceAll('\0', ''),
          String(version),
          JSON.stringify(progress),
          body === undefined ? null : Buffer.from(body).toString('base64'),
          plainArray(jobIds),
        ],
      )
    },
    async remove(key, transaction) {
      await call(transaction, `${names.fn('saga_save')}(${keyArguments})`, keyValues(key))
    },
    async listUnkeyed(messageId, transaction) {
      const ids = await call(transaction, `${names.fn('saga_all_unkeyed')}($1::text::uuid)`, [messageId])
      return ids === '' ? [] : [...new Set(ids.split(','))]
    },
    async readPayloads(messageIds, transaction) {
      const json = await call(transaction, payloads(names), [plainArray(messageIds)])
      return (JSON.parse(json) as [string, string, number, string][]).map(
        ([id, contractName, contractVersion, body]) => ({
          id,
          contractName,
          contractVersion,
          body: Buffer.from(body, 'base64'),
        }),
      )
    },
    async findPredecessor({ id, group, tenantId, sourceKey }, orderingKey, transaction, exceptIds = []) {
      const values = [
        id,
        laneIdOf(tenantId, orderingKey, group),
        `"sourceKey":${JSON.stringify(sourceKey)}`,
        plainArray(exceptIds),
      ]
      return (await call(transaction, predecessor(names, orderingKey === sourceKey), values)) || undefined
    },
    async hasSent(messageId, transaction) {
      const expression = `(exists (select from ${names.outbox.message} m where m.id = $1::text::uuid))::text`
      return (await call(transaction, expression, [messageId])) === 'true'
    },
    async findKept(messageIds) {
      await migrated()
      return (await database.read('read sagas', keptMessages(names), [plainArray(messageIds)])).map(([id]) =>
        String(id),
      )
    },
    async suspendRole(transaction) {
      const role = await call(transaction, restrictedRole, [names.schemaName, names.saga])
      if (role === '') return undefined
      await call(transaction, `set_config('role', null, true)`, [])
      return () => call(transaction, `set_config('role', $1::text, true)`, [role])
    },
    read: async (key) =>
      (
        await select(
          `select ${sagaJson({ withBody: true })} from ${names.saga} s where ${isInstance}`,
          keyValues(key),
        )
      )[0],
    list: listWhere('true'),
    listStuck: listWhere(isStuck(names)),
    async jobIdsOf(instanceId, limit) {
      await migrated()
      const rows = await database.read(
        'read sagas',
        `${unfinishedJobs(names, '$1::uuid')} limit $2::integer`,
        [instanceId, limit],
      )
      return rows.map(([id]) => String(id))
    },
    async prune(saga, { retentionMs, limit }) {
      await migrated()
      const [[count] = []] = await database.run(
        'prune sagas',
        `with s as (
          delete from ${names.saga} where ctid = any (array(select ctid from ${names.saga}
            where saga = $1::text and ${olderThan('ended_at', '$2')} order by ended_at limit $3::integer for update skip locked))
          returning id
        ), j as (delete from ${names.sagaJob} where instance_id = any (array(select id from s)))
        select count(*)::text from s`,
        [saga, retentionMs, limit],
      )
      return Number(count)
    },
  }
}

function payloads({ inbox }: Names): string {
  return `(select coalesce(json_agg(json_build_array(m.id, m.contract_name, m.contract_version, encode(m.body, 'base64'))), '[]')::text
    from ${inbox.message} m where m.id = any ($1::text::uuid[]) and m.body is not null)`
}

/** The first row of the lane `$2` that is older than the message `$1`, is not in `$4`, and has the source key that the member `$3` names. */
function predecessor({ inbox }: Names, isSourceLane: boolean): string {
  const isRecorded = hasFieldText('m', '$3::text')
  const hasSourceKey = isSourceLane
    ? `${isUnkeyed} and (${isRecorded} or not ${hasField('m', 'sourceKey')})`
    : isRecorded
  return `coalesce((select (select m.id::text from ${inbox.queue} q
      cross join lateral (select m.id, m.metadata from ${inbox.message} m where m.seq = q.seq offset 0) m
      where ${rowsOfLane('$2::text', '0')} and (q.lane, q.seq) < ($2::text, t.seq)
        and m.id <> all ($4::text::uuid[]) and ${hasSourceKey} order by q.lane, q.seq limit 1)
    from ${inbox.message} t where t.id = $1::text::uuid), '')`
}

function keptMessages({ inbox, saga }: Names): string {
  const waiting = `select from ${saga} s
    where s.status = 'waiting' and s.saga = ${groupOf('m')} collate "default" and s.tenant = m.tenant collate "default"`
  return `select m.id::text from ${inbox.message} m join ${inbox.done} d on d.seq = m.seq
    where m.id = any ($1::uuid[]) and d.moved_to is not null
      and case when exists (select from ${inbox.message} c where c.id = d.moved_to offset 0) then false
        when not ${hasSagaKey('m')} then exists (${waiting})
        else exists (${waiting} and s.key = m.ordering_key collate "default" offset 0) end`
}

function unfinishedJobs({ sagaJob, inbox }: Names, instanceId: string): string {
  return `select j.id::text from ${sagaJob} j join ${inbox.message} w on w.id = j.id join ${inbox.queue} q on q.seq = w.seq
    where j.instance_id = ${instanceId}`
}

/** The condition of `listStuck`, for an instance `s`. If it runs, a `SAGA_ENDED` letter was for its predecessor. */
function isStuck(names: Names): string {
  const lane = `(${laneIdSql('s.saga')})`
  return `(select exists (${blockingLetters(names.inbox, lane)} and (s.status <> 'running' or d.code <> 'SAGA_ENDED'))
      or (s.progress ->> 'pendingJobs')::integer > 0 and not exists (${unfinishedJobs(names, 's.id')})
        and not exists (select from ${names.inbox.queue} q where ${rowsOfLane(lane, '0')})
    from (select s.tenant, s.key as ordering_key) m)`
}

/** The row of a running instance, and the statement with which an operator ends it and deletes its timers. `freeKey` also selects an aborted one. */
export function endSagaSql(
  { saga, timer }: Names,
  key: SagaKey,
  freeKey = false,
): { readonly rows: string; readonly statement: string; readonly values: readonly unknown[] } {
  const where = `where ${isInstance} and s.status in ('running'${freeKey ? ", 'aborted'" : ''})`
  const freeing = freeKey ? `, progress = (s.progress::jsonb || '{"isKeyFree": true}')::json` : ''
  return {
    rows: `from ${saga} s ${where}`,
    statement: `with ended as (
        update ${saga} s set status = 'aborted', ended_at = coalesce(s.ended_at, clock_timestamp())${freeing}
        ${where} returning s.progress
      ), timers as (
        delete from ${timer} where contract_name = '${sagaPrefix}' || $2 and tenant = $3
          and key = any (array(select json_object_keys(progress -> 'timeouts') || ':' || $1 from ended)))
      select null from ended`,
    values: keyValues(key),
  }
}

/** All values are text, which every library passes on unchanged. */
async function call(
  transaction: PostgresTransaction,
  expression: string,
  values: readonly (string | null)[],
): Promise<string> {
  const held = holdTransaction(transaction, { doing: 'run the step of a saga', atOnce: true })
  try {
    return await held.write(evaluate(expression), values)
  } catch (error) {
    throw error instanceof HeldTransactionEnded ? error.refusal : error
  } finally {
    held.release()
  }
}

type Columns = [string, string, string, string, SagaStatus, string, number, SagaProgress, (string | null)?]

/** Parses the text of `sagaJson`. */
export function recordOf(json: string): SagaRecord {
  const [saga, key, tenant, id, status, correlationId, version, progress, text] = JSON.parse(json) as Columns
  const body = text == null ? undefined : Buffer.from(text, 'base64')
  return { saga, key, tenantId: tenant || undefined, id, status, correlationId, version, progress, body }
}
