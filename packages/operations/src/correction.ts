import { Buffer } from 'node:buffer'
import { ArgumentError, InvalidOperationError } from '@litebus/core'
import { createContractRegistry, type Axis } from '@litebus/core/adapter'
import type { ServiceContext } from './options.ts'

/** A correction may be this large, or twice the size of the stored body. */
const mostBytes = 1_048_576

/**
 * Validates a new body for a message. The note says if only its syntax could be checked.
 *
 * @throws PayloadError if its contract refuses it.
 */
export async function checkCorrection(
  { storage, contracts, cipher }: ServiceContext,
  { axis, id }: { readonly axis: Axis; readonly id: string },
  given: unknown,
): Promise<{ readonly body: Uint8Array; readonly note?: string }> {
  const body = typeof given === 'string' ? Buffer.from(given) : given
  if (!(body instanceof Uint8Array))
    throw new ArgumentError(`expected body to be text or bytes, found ${typeof body}: serialize it`)
  const record = await storage[axis].get(id)
  if (record === undefined || record.state === 'succeeded' || record.state === 'leased')
    throw new InvalidOperationError(
      `expected ${id} to be waiting or a dead letter, found it ${record?.state ?? 'missing'}: check the id, and cancel a running message first`,
    )
  const { contractName, contractVersion, body: stored } = record.message
  const limit = Math.max(mostBytes, 2 * stored.byteLength)
  if (body.byteLength > limit)
    throw new ArgumentError(
      `expected a body of at most ${String(limit)} bytes, found ${String(body.byteLength)}`,
    )
  const encrypted = await cipher.encryptLike(record.message, body)
  const known = contracts.filter(({ name }) => name === contractName)
  if (known.length > 0) {
    await createContractRegistry(known).decode(contractName, contractVersion, body)
    return { body: encrypted }
  }
  if (!isJson(body))
    throw new ArgumentError(
      `expected a body in JSON, found other bytes: fix its syntax or, for another format, pass ${contractName} in contracts`,
    )
  return {
    body: encrypted,
    note: `Only the JSON syntax was checked. The schema of ${contractName} is checked before its handler runs.`,
  }
}

function isJson(body: Uint8Array): boolean {
  try {
    JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body))
    return true
  } catch {
    return false
  }
}
