import type { ContractName } from '../foreign/foreign-message.ts'

/** The contract under which a delivery is stored if it cannot be converted to a message. */
export const unreadableContract: ContractName = { name: 'litebus.unreadable', version: 1 }
/** The name of the header that holds the broker properties of an unreadable delivery, as JSON. */
export const propertiesHeader = 'received'
/**
 * A stored message cannot have headers with reserved names. So if an unreadable delivery has such a header,
 * the header is stored with this prefix before its name.
 */
export const receivedPrefix = 'received.'
