import type { SagaRecord, TracedErasure } from '@litebus/core/adapter'
import { erasedSaga, erases, replacedPrefix } from '@litebus/core/internal'
import { endSagaSql, recordOf } from '../sagas/saga-store.ts'
import { sagaJson } from '../schema/current/sagas.ts'
import { keyOfBytes, sagaNeedsKey } from '../schema/encrypted-sql.ts'
import type { Names } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'
import { candidatesOf, equals, hasKey, mentionsTrail, type Source } from './source.ts'

const key = { key: 'text', saga: 'text', tenant: 'text' }
const isInstance = 's.key = $1::text and s.saga = $2::text and s.tenant = $3::text'

/** Reads the instances with a state whose progress names one of some messages. */
export async function* sagasChangedBy(
  read: Run,
  { saga }: Names,
  trail: ReadonlySet<string>,
): AsyncIterable<Omit<SagaRecord, 'body'>> {
  const isCandidate: Source['isCandidate'] = (bind) =>
    `m.body is not null and ${mentionsTrail('m.progress::text', { followUps: true, trail }, bind)}`
  for await (const keys of candidatesOf(read, { table: saga, key, batchSize: 500, isCandidate })) {
    const rows = await read(
      `select ${sagaJson({ withBody: false })} from (select * from ${saga} m where ${hasKey(key)}) s`,
      [JSON.stringify(keys)],
    )
    yield* rows.map(([json]) => recordOf(String(json)))
  }
}

/** The instances of sagas, one at a time, since a step can hold their lock. */
export function sagaSource(names: Names, erasure: TracedErasure): Source {
  const { saga, sagaJob } = names
  const { tenant, orderingKey, correlationId, ids, encryptionKey } = erasure
  const find = async (
    run: Run,
    keys: readonly Row[],
    lock = '',
  ): Promise<NonNullable<ReturnType<typeof erasedSaga>>[]> => {
    const rows = await run(
      `select ${sagaJson({ withBody: false })}, ${keyOfBytes('s.body')} from ${saga} s where ${isInstance} and s.body is not null ${lock}`,
      keys.flat(),
    )
    return rows.flatMap(([json, keyId]) => erasedSaga(erasure, recordOf(String(json)), keyId) ?? [])
  }
  return {
    table: saga,
    axis: 'inbox',
    key,
    batchSize: 1,
    isCandidate: (bind) =>
      `m.body is not null and ${equals('m.tenant', tenant, bind)} and (${String(ids === undefined)}
      and ${orderingKey === undefined ? 'true' : `m.key in (${bind(orderingKey)}, ${bind(replacedPrefix + orderingKey)})`}
      and ${encryptionKey === undefined ? 'true' : sagaNeedsKey('m', bind(encryptionKey))}
      and (${equals('m.correlation_id', correlationId, bind)}
        or m.status = 'waiting' and strpos(m.progress::text, ${bind(JSON.stringify(correlationId ?? ''))}) > 0)
      or ${mentionsTrail("m.correlation_id || '\"' || m.progress::text", erasure, bind)})`,
    find,
    async erase(run, keys) {
      if (!(await find(run, keys)).some(({ kind }) => erases(erasure, kind))) return []
      const [found] = await find(run, keys, 'for update')
      if (found === undefined || !erases(erasure, found.kind)) return []
      const { id, progress } = found.record
      const { statement, values } = endSagaSql(names, found.record)
      await run(statement, values)
      await run(
        `with jobs as (delete from ${sagaJob} where instance_id = $4::uuid)
        update ${saga} s set body = null, progress = $5::text::json where ${isInstance}`,
        [...keys.flat(), id, JSON.stringify(progress)],
      )
      return [found]
    },
  }
}
