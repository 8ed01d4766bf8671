import type { MessageContract } from '@litebus/core'
import { isUuid, type JobRecord, type JobStore } from '@litebus/core/adapter'
import { cancelledByOperator, decodeResult, parseJobValue, type Cipher } from '@litebus/core/internal'
import type { JobStatus } from './job.ts'

const idsPerRead = 1000
const maxMoves = 100

/** The current row of each job that exists. A job that has followed its handler to another group has a new row. */
export async function readJobs(
  store: JobStore,
  ids: readonly string[],
  movesLeft: number = maxMoves,
): Promise<ReadonlyMap<string, JobRecord | undefined>> {
  const unread = [...new Set(ids.filter(isUuid))]
  const records: JobRecord[] = []
  while (unread.length > 0) records.push(...(await store.read(unread.splice(0, idsPerRead))))
  const targets = records.flatMap(({ movedTo }) => movedTo ?? [])
  const moved =
    targets.length > 0 && movesLeft > 0 ? await readJobs(store, targets, movesLeft - 1) : undefined
  return new Map(records.map((one) => [one.id, one.movedTo === undefined ? one : moved?.get(one.movedTo)]))
}

/** Whether a handler may still run for it. */
export function isUnfinished({ state }: JobRecord): boolean {
  return state === 'awaiting' || state === 'retryScheduled' || state === 'leased'
}

/** Decodes a row. If the id belongs to a message of another contract, the job is unknown. */
export async function statusOf(
  contract: MessageContract<unknown>,
  record: JobRecord | undefined,
  cipher: Cipher,
): Promise<JobStatus<unknown>> {
  if (record?.contractName !== contract.name) return { state: 'unknown' }
  const { state, progress, result, failure } = record
  if (isUnfinished(record))
    return {
      state: state === 'leased' ? 'running' : 'waiting',
      ...(progress !== undefined && {
        progress: parseJobValue(await cipher.decryptText('progress', progress)),
      }),
    }
  if (state === 'cancelled' || failure?.code === cancelledByOperator.code) return { state: 'cancelled' }
  if (state === 'parked') {
    const { category = 'UNKNOWN', code = 'UNKNOWN', text } = failure ?? {}
    return {
      state: 'failed',
      failure: {
        category,
        code,
        ...(text !== undefined && { text: await cipher.decryptText('error', text) }),
      },
    }
  }
  return result === undefined
    ? { state: 'noResult' }
    : {
        state: 'succeeded',
        result: await decodeResult(
          contract,
          await cipher.decryptText('result', result),
          record.resultVersion,
        ),
      }
}
