/** The parts of a delivery that can be invalid. */
export type DeliveryPart =
  | 'size'
  | 'envelope'
  | 'identity'
  | 'authorization'
  | 'headers'
  | 'tenant'
  | 'contract'
  | 'version'
  | 'body'
  | 'schema'

/** The `expected` text for a missing upcaster; another version of the service may be able to read the message. */
export const missingUpcaster = 'an upcaster from that version'

/**
 * What was wrong with a delivery, for logs: the part, what was expected and the size found. Never includes content from
 * the publisher.
 */
export interface DeliveryFault {
  /** What was wrong. */
  readonly part: DeliveryPart
  /** Name of a header that LiteBus defines, where one of them was wrong. */
  readonly header?: string
  /** What was expected, in a few words. */
  readonly expected?: string
  /** Size of what was found: bytes of a body or a value, characters of an id, number of headers. */
  readonly found?: number
}
