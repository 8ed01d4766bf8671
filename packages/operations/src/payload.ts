import type { MessageContract, StoredMessage } from '@litebus/core'
import type { Axis } from '@litebus/core/adapter'
import { isUuid, createContractRegistry } from '@litebus/core/internal'
import type { Cipher } from '@litebus/processing/internal'
import { lacksPayloads } from './hidden-errors.ts'
import { readJobRecord } from './inbox-reads.ts'
import type { Context } from './options.ts'
import { readNewestOutput } from './output.ts'
import type { MessagePayload } from './types.ts'
import { type ExplainedMessage } from './service-types.ts'

/** Reads the parts of a message that may contain personal data. */
export async function readPayload(
  context: Context,
  axis: Axis,
  id: string,
): Promise<MessagePayload | undefined> {
  const { storage, store } = context
  const record = isUuid(id) ? await storage[axis].get(id) : undefined
  if (record?.payload !== 'stored') return undefined
  const originalBody = await store.work.originalBody(axis, id)
  const { progress, result, hasOutput } = (await readJobRecord(context, axis, id)) ?? {}
  const payload = await decryptPayload(context.cipher, record.message, {
    body: record.message.body,
    headers: record.message.headers ?? {},
    ...(originalBody && { originalBody }),
    ...(progress && { progress }),
    ...(result && { result }),
  })
  if (hasOutput !== true) return payload
  const output = await readNewestOutput(context, id)
  return 'steps' in output
    ? { ...payload, output }
    : {
        ...payload,
        decryptionError: output.message,
        encryptedParts: [...(payload.encryptedParts ?? []), 'output'],
      }
}

/** Decrypts the parts of a payload. A part that cannot be decrypted stays as it is stored. */
async function decryptPayload(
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
  const names = ['body', 'originalBody', 'progress', 'result'] as const
  const parts = await Promise.allSettled(names.map(decrypt))
  const failed = parts.find((part) => part.status === 'rejected')
  const encryptedParts = names.filter((_, index) => parts[index]?.status === 'rejected')
  return failed === undefined
    ? payload
    : { ...payload, decryptionError: (failed.reason as Error).message, encryptedParts }
}

/** Adds its decoded payload to each message of a list that has a readable one. */
export async function withPayloads(
  context: Context,
  items: readonly ExplainedMessage[],
  named: MessageContract<unknown> | undefined,
): Promise<ExplainedMessage[]> {
  if (context.hideErrorTexts === true) throw lacksPayloads('list them')
  const contracts = named === undefined ? context.contracts : [named]
  const registry = createContractRegistry(contracts)
  const decode = async (stored: StoredMessage): Promise<unknown> => {
    const { contractName: name, contractVersion: version } = stored
    const { body } = (await context.cipher.decryptMessage(stored, 'brief')) ?? stored
    const known = contracts.some((one) => one.name === name)
      ? registry
      : createContractRegistry([{ name, version }])
    return (await known.decode(name, version, body)).message
  }
  const decoded: ExplainedMessage[] = []
  for (const item of items) {
    const { axis, id, partition } = item.message
    // Partitions can share an id.
    const read = ({ storage }: Context): ReturnType<typeof storage.inbox.get> => storage[axis].get(id)
    const [record] = (await context.partitioned?.each.within(partition).all(read)) ?? [await read(context)]
    const [payload] = record?.payload === 'stored' ? await Promise.allSettled([decode(record.message)]) : []
    decoded.push(payload?.status === 'fulfilled' ? { ...item, payload: payload.value } : item)
  }
  return decoded
}
