import type { InboundMessage } from '../ports/transport-message.ts'
import { wireHeaders } from '../wire/header-names.ts'
import { findHeader } from '../wire/header-readers.ts'

/** Whether a message only marks its key as deleted, for log compaction: it has a key, but no body and no contract. */
export function isTombstone({ body, orderingKey, headers }: InboundMessage): boolean {
  return (
    body.byteLength === 0 &&
    orderingKey !== undefined &&
    findHeader(headers, wireHeaders.contractName) === undefined
  )
}
