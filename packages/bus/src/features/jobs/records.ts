import type { MessageContract } from '@litebus/core'
import type { JobRecord } from '@litebus/core/adapter'
import {
  cancelledByOperator,
  decodeResult,
  isUnfinished,
  parseJobValue,
  type Cipher,
} from '@litebus/core/internal'
import type { JobStatus } from './job.ts'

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
