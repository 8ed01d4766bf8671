/* Locks, reads and writes the row of a saga instance. */
import type { SagaKey, SagaRecord } from '@litebus/core/adapter'
import { keyIdOf, type SagaJob } from '@litebus/core/internal'
import { laneOf } from '../append/slots.ts'
import { assertFits } from '../append/write-batch.ts'
import type { Context } from '../database/context.ts'
import { binary, inChunks, isAmong, jsonLiteral, literal, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, parsed, uuid, type Row, type Run } from '../sql/rows.ts'
import { sagaNameOf } from './saga-name.ts'

export function sagaOf(row: Row | undefined): SagaRecord | undefined {
  const doc = parsed(row?.doc) as SagaRecord | undefined
  return doc && { ...doc, body: row?.body ? Buffer.from(row.body) : undefined }
}

export function isKey(key: SagaKey): string {
  return `name = ${binary(sagaNameOf(key))}`
}

/** It inserts first, since locking a missing row would lock a gap. */
function lock(run: Run, t: Tables, key: SagaKey): Promise<unknown> {
  return run(`INSERT INTO ${t.saga} (name, saga, ended_at) VALUES (${binary(sagaNameOf(key))}, ${literal(key.saga)}, 0)
      ON DUPLICATE KEY UPDATE name = name`)
}

/** Locks the key of an instance, and reads the instance if there is one. */
export async function lockSaga(run: Run, t: Tables, key: SagaKey): Promise<SagaRecord | undefined> {
  await lock(run, t, key)
  const { rows } = await run(
    `SELECT doc, body FROM ${t.saga} FORCE INDEX (PRIMARY) WHERE ${isKey(key)} LIMIT 1 FOR UPDATE`,
  )
  return sagaOf(rows[0])
}

/** Saves an instance, and marks the jobs that its transaction has sent. */
export async function saveSaga(
  context: Context,
  run: Run,
  record: SagaRecord,
  jobIds: readonly string[],
): Promise<void> {
  const { t } = context
  const { saga, key, tenantId, id: instanceId, status, body } = record
  // A savepoint may have undone some of the jobs. A read through `run` would start a snapshot; see `own-rows.ts`.
  const sent: Row[] = []
  for (const some of inChunks(jobIds))
    sent.push(
      ...(await context.probes.readUncommitted(
        'find the jobs of a saga',
        `SELECT seq, id FROM ${t.queue} FORCE INDEX (id) WHERE ${isAmong('id', some, binary)}`,
      )),
    )
  const progress = {
    ...record.progress,
    pendingJobs: record.progress.pendingJobs - jobIds.length + sent.length,
  }
  const keys = body === undefined ? [] : [keyIdOf(body), ...(progress.keptKeys ?? [])]
  const hasEnded = status === 'completed' || status === 'aborted'
  const update = `UPDATE ${t.saga} FORCE INDEX (PRIMARY) SET id = ${binary(instanceId)}, business_key = ${literal(key)},
      tenant = ${literal(tenantId ?? '')}, lane = ${binary(laneOf({ group: saga, tenantId: tenantId ?? '', orderingKey: key }))},
      status = ${literal(status)}, ended_at = ${hasEnded ? `COALESCE(NULLIF(ended_at, 0), ${now})` : 'NULL'},
      encryption_keys = ${jsonLiteral(keys)}, doc = ${jsonLiteral({ ...record, progress, body: undefined })}, body = ${literal(body)}
      WHERE ${isKey(record)}`
  assertFits('the state of a saga', update, (await context.ready()).packetBytes)
  // The engine also saves a predecessor under a key that it has not locked.
  await lock(run, t, record)
  await run(update)
  for (const some of inChunks(sent)) {
    const values = some.map(({ seq, id }) => {
      const job: SagaJob = { saga, key, tenantId, instanceId, messageId: uuid(id) }
      return `(${literal(integer(seq))}, NULL, ${binary(instanceId)}, ${jsonLiteral({ saga: job })})`
    })
    await run(`INSERT IGNORE INTO ${t.side} VALUES ${values.join()}`)
  }
}
