import type { HeldWork } from './held-work.ts'

/**
 * Learns which contracts leave their completion to the processor. Only their messages start before the previous success of
 * their key is stored. Any other would have to wait for that inside its transaction, with a connection and locks.
 */
export interface PlainContracts {
  has(work: HeldWork): boolean
  /** Records who stores the success of a message. */
  record(work: HeldWork, by: 'processor' | 'dispatcher'): void
}

const maxContracts = 10_000

/** Starts without any. */
export function createPlainContracts(): PlainContracts {
  const isPlain = new Map<string, boolean>()
  return {
    has: ({ envelope }) => isPlain.get(envelope.message.contractName) === true,
    record({ envelope: { message } }, by) {
      if (isPlain.size >= maxContracts) isPlain.clear()
      if (by === 'dispatcher' || !isPlain.has(message.contractName))
        isPlain.set(message.contractName, by === 'processor')
    },
  }
}
