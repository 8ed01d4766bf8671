import { createHash } from 'node:crypto'
import type { AnySaga } from '@litebus/core'
import { createContractRegistry, isStorableText, keyText, type DecodedMessage } from '@litebus/core/internal'
import type { Route } from './options.ts'
import { Refusal } from './refusal.ts'

/** Leaves room for the name of a timeout in the key of its timer. */
const maxLength = 400

/** @throws Refusal unless the message has a valid business key. */
export function keyOf({ contract, key }: Route, message: unknown): string {
  let found: string
  try {
    const value = keyText(key(message))
    if (
      typeof value === 'string' &&
      value.trim() !== '' &&
      value.length <= maxLength &&
      isStorableText(value)
    )
      return value
    found = typeof value === 'string' ? `other text of ${String(value.length)} characters` : typeof value
  } catch {
    found = 'that the key function throws'
  }
  throw new Refusal(
    'SAGA_KEY_INVALID',
    `expected a key of 1 to ${String(maxLength)} characters without NUL in ${contract.name}, found ${found}; correct the message or the key function`,
  )
}

/** Reads keys from messages that are about to be stored. The handler reports one that cannot be read. */
export function createKeyReader(routes: readonly Route[]): AnySaga['keyOf'] {
  const registry = createContractRegistry(routes.map(({ contract }) => contract))
  const read = ({ contract, message }: DecodedMessage): string | undefined => {
    const route = routes.find((one) => one.contract === contract)
    return route && keyOf(route, message)
  }
  return ({ contractName, contractVersion, body }) => {
    try {
      const decoded = registry.decodeNow(contractName, contractVersion, body)
      return decoded instanceof Promise ? decoded.then(read).catch(() => undefined) : read(decoded)
    } catch {
      return undefined
    }
  }
}

/** 16 hexadecimal digits that identify a list of names. */
export function digestOf(...names: readonly (string | undefined)[]): string {
  return createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 16)
}
