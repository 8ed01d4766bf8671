/* Computes the business keys of a stored job or event. */
import { isLiteBusError, type StoredMessage } from '@litebus/core'
import type { KeyRole, WorkflowLifetime } from '@litebus/core/adapter'
import {
  createContractRegistry,
  errorType,
  isStoreOutage,
  keyText,
  type KeyedWorkflow,
  type KeyFault,
} from '@litebus/core/internal'
import { decodeAccepted, decodeStored, type Cipher, type DecodedRow } from '@litebus/processing/internal'
import { distinct } from '../../../plan/plan.ts'
import type { KeyRule } from '../definition/by-key.ts'

const maxKeys = 100
const optionOf = { job: 'keys', cancel: 'cancelOn', signal: 'signalOn' } as const

/** Creates the function that reads the keys of a workflow's rows. */
export function createKeyReader(
  rules: readonly KeyRule[],
  cipher: Cipher,
  lifetime: Pick<WorkflowLifetime, 'readAccepted'>,
): KeyedWorkflow['keysOf'] {
  const readers = [...Map.groupBy(rules, ({ role }) => role)].map(([role, own]) => ({
    ...{ role, own },
    contracts: createContractRegistry(distinct(own.map(({ contract }) => contract))),
  }))
  return async (message, side) => {
    const keys: { readonly role: KeyRole; readonly key: string }[] = []
    for (const { role, own, contracts } of readers) {
      const named = own.filter(({ contract }) => contract.name === message.contractName)
      if (named.length === 0 || (role === 'job') !== (side === 'jobs')) continue
      const decoded = await decode(message, contracts, role)
      if ('reason' in decoded) return decoded
      for (const rule of named.filter(({ contract }) => contract.version === decoded.contract.version)) {
        const found = keysBy(rule, decoded.message)
        if ('reason' in found) return found
        keys.push(...found.map((key) => ({ role, key })))
      }
    }
    return keys
  }

  async function decode(
    message: StoredMessage,
    contracts: Parameters<typeof decodeStored>[1],
    role: KeyRole,
  ): Promise<DecodedRow | KeyFault> {
    try {
      return await decodeStored(message, contracts, cipher)
    } catch (error) {
      const isInvalid = isLiteBusError(error, 'PAYLOAD_INVALID')
      // A job keeps the payload that its schema has once accepted.
      const accepted =
        isInvalid &&
        role === 'job' &&
        (await decodeAccepted(message, contracts, cipher, lifetime).catch(unlessOutage))
      if (typeof accepted === 'object') return accepted
      return {
        isLasting: isInvalid,
        code: isInvalid ? 'KEY_INVALID' : 'KEY_UNREADABLE',
        reason: isInvalid
          ? 'Its payload is invalid'
          : `This instance cannot read its payload, and may lack its contract version or its encryption key (${errorType(error)})`,
      }
    }
  }
}

function unlessOutage(error: unknown): undefined {
  if (isStoreOutage(error)) throw error
}

function keysBy({ role, contract, keysOf }: KeyRule, payload: unknown): string[] | KeyFault {
  const subject = `${optionOf[role]} for ${contract.name}`
  const fault = (text: string): KeyFault => ({
    isLasting: true,
    code: 'KEY_INVALID',
    reason: `${text}; correct the function or the payload, and redrive the message`,
  })
  let returned: unknown
  try {
    returned = keysOf(payload as never)
  } catch (error) {
    return fault(
      `The function in ${subject} has thrown ${error instanceof Error ? String(error) : typeof error}`,
    )
  }
  const keys = [returned].flat().flatMap((key) => keyText(key) ?? [])
  // An asynchronous function is a fault, whose rejection must not also end the process.
  if (returned instanceof Promise) returned.catch(() => undefined)
  if (!keys.every((key): key is string => typeof key === 'string' && key !== ''))
    return fault(
      `expected texts that are not empty, safe integers or bigints from ${subject}, found another value`,
    )
  const unique = [...new Set(keys)]
  return unique.length <= maxKeys
    ? unique
    : fault(`expected at most ${String(maxKeys)} keys from ${subject}, found ${String(unique.length)}`)
}
