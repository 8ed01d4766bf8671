import type { ContractName } from '../foreign/foreign-message.ts'

/** The contract under which a delivery that cannot be mapped is stored. */
export const unreadableContract: ContractName = { name: 'litebus.unreadable', version: 1 }
