/* Tells the processors of this process about the rows that it commits: by a claim, by a hint, or by a mere wake-up. */
import { defaultGroup } from '@litebus/core/internal'
import type { Arrivals } from '../append/append.ts'
import { laneOf, metadataOf } from '../append/slots.ts'
import type { Context } from '../database/context.ts'
import { messageOf } from '../database/queue-row.ts'
import type { WorkSignals } from '../signal/work-signal.ts'
import { turnOf } from '../sql/tenant-column.ts'
import type { Claims } from './claims.ts'

/** Each claim delays the commit by a statement. One lease call is cheaper than more claims. */
const mostClaims = 4

export function createArrivals({ axis }: Context, signals: WorkSignals, claims: Claims): Arrivals {
  return {
    isAwaited: ({ group, visibility }) => visibility === undefined && signals.isAwaited(axis, group),
    announce({ seq, message, writtenAt }, { outcome, beforeCommit }) {
      const { group = defaultGroup, contractName, contractVersion, tenantId = '', visibility } = message
      let isClaimed = false
      if (claims.accepts(message) && beforeCommit.length < mostClaims) {
        // The handler gets what a lease call would read, and no object that the sender may still change.
        const stored = messageOf({
          metadata: Buffer.from(JSON.stringify(metadataOf(message))),
          body: Buffer.from(message.body),
          created_at: Buffer.from(String(writtenAt)),
        })
        beforeCommit.push(async (run) => {
          isClaimed = await claims.claim(run, { seq, message: stored, outcome })
        })
      }
      const row = {
        seq,
        lane: laneOf(message),
        contractName,
        contractVersion,
        tenantId,
        turn: turnOf(message),
      }
      void outcome.then((how) => {
        if (how === 'rolledBack' || (how === 'committed' && isClaimed)) return
        signals.raise(axis, group, how === 'committed' && visibility === undefined ? row : undefined)
      })
    },
  }
}
