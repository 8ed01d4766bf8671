import type { StoredMessage } from '@litebus/core'
import type { Cipher } from '@litebus/core/internal'
import type { MessagePayload } from '../types.ts'

/** Decrypts the parts of a payload. A part that cannot be decrypted stays as it is stored. */
export async function decryptPayload(
  cipher: Cipher,
  { contractName, contractVersion }: StoredMessage,
  stored: MessagePayload,
): Promise<MessagePayload> {
  const payload = { ...stored }
  const decrypt = async (name: 'body' | 'originalBody' | 'progress' | 'result'): Promise<void> => {
    const body = stored[name]
    if (body === undefined) return
    const clear =
      typeof body === 'string'
        ? await cipher.decryptText(name, body)
        : (await cipher.decryptMessage({ contractName, contractVersion, body }))?.body
    Object.assign(payload, { [name]: clear ?? body })
  }
  const parts = await Promise.allSettled(
    (['body', 'originalBody', 'progress', 'result'] as const).map(decrypt),
  )
  const failed = parts.find((part) => part.status === 'rejected')
  return failed === undefined ? payload : { ...payload, decryptionError: (failed.reason as Error).message }
}
