import type { ContractName } from '../foreign/foreign-message.ts'

/** The contract under which a delivery that cannot be mapped is stored. */
export const unreadableContract: ContractName = { name: 'litebus.unreadable', version: 1 }
/** Its stored header that holds the broker's properties of the delivery as JSON. */
export const propertiesHeader = 'received'
/** Stored headers cannot have reserved names, so those get this prefix. */
export const receivedPrefix = 'received.'
