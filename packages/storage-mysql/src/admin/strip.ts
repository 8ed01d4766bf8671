/* Deletes the payloads of succeeded messages, for retention and for an erasure. */
import { bodyDigest } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import { sentBody } from '../append/slots.ts'
import { endingIn, endingOf, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { Line } from '../schema/tables.ts'
import { binary, bySize, jsonLiteral, literal } from '../sql/literals.ts'
import { dropContent, lockMessages } from './forget.ts'

/** The bodies that are in memory at a time, for their digests. */
const bytesPerRead = 8 * 1024 * 1024

/** What is left of a message, besides what a receipt needs. */
export interface Remains {
  readonly keepsGroup: boolean
  /** An erased message has an empty digest, and no trace. @defaultValue false */
  readonly isErased?: boolean
}

/** Replaces the body of each locked row by its digest. Returns the number of rows that it has changed. */
export async function strip(
  unit: Unit,
  rows: readonly QueueRow[],
  { keepsGroup, isErased = false }: Remains,
): Promise<number> {
  let count = 0
  for (const some of bySize(rows, ({ size }) => size, bytesPerRead)) {
    const messages = await lockMessages(unit, some, isErased ? 'metadata' : `metadata, ${sentBody} AS body`)
    dropContent(
      unit,
      messages.map(({ row }) => row),
    )
    const values = messages.map(({ row, metadata, columns }) => {
      const { id, contractName, contractVersion, tenantId, idempotencyKey, trace, group } = metadata
      const kept = {
        ...{ id, contractName, contractVersion, tenantId, idempotencyKey },
        ...(!isErased && { trace, sortedDigest: metadata.sortedDigest }),
        ...(keepsGroup && { group }),
      }
      const senderId = [metadata.senderId ?? metadata.causationId ?? ''].find(isUuid)
      // Results and the texts of errors can quote the payload.
      Object.assign(row, {
        line: Line.stripped,
        place: row.endedAt ?? unit.now,
        failures: null,
        job: {},
        ending: endingOf({ senderId, ...endingIn(row), result: undefined }),
      })
      const digest = isErased ? '' : (metadata.inputDigest ?? bodyDigest(columns.body ?? new Uint8Array()))
      return `(${binary(id)}, 0, 0, ${literal(digest)}, ${jsonLiteral(kept)})`
    })
    if (values.length > 0)
      unit.own
        .defer(`INSERT INTO ${unit.t.message} (id, token, created_at, digest, metadata) VALUES ${values.join()}
        ON DUPLICATE KEY UPDATE digest = VALUES(digest), metadata = VALUES(metadata), body = NULL, original = NULL,
          ordering_key = NULL, correlation = NULL, causation = NULL, source = NULL`)
    count += values.length
  }
  return count
}
