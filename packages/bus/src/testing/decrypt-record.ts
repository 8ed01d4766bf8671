import type { MessageRecord } from '@litebus/core'
import type { Cipher } from '@litebus/core/internal'

/** A record as it would be without encryption. */
export async function decryptRecord(record: MessageRecord, cipher: Cipher): Promise<MessageRecord> {
  const { body } = (await cipher.decryptMessage(record.message)) ?? record.message
  const failures = record.failures.map(async (one) =>
    one.text === undefined ? one : { ...one, text: await cipher.decryptText('error', one.text) },
  )
  return { ...record, message: { ...record.message, body }, failures: await Promise.all(failures) }
}
