import { systemClock, type MessageStore } from '@litebus/core'
import { gateSuspects, type Axis } from '@litebus/core/adapter'
import { shareCounts } from '@litebus/core/internal'
import { createChanges } from './admin/change-messages.ts'
import { createDeadLetterReader } from './admin/dead-letters.ts'
import { createQueries, queueStatistics } from './admin/query.ts'
import { createRetention } from './admin/retention.ts'
import { createAppender } from './append/append.ts'
import { explainError } from './errors/server-errors.ts'
import type { Installation, Server } from './installation.ts'
import { createArrivals } from './lease/arrivals.ts'
import { createLeasing } from './lease/lease.ts'
import { createChores } from './service/chores.ts'
import { createCompleting } from './settle/complete.ts'
import { createSettling } from './settle/settle.ts'
import type { Transactions } from './transaction/transactions.ts'

/** Dependencies of {@link createStore}. */
export interface StoreParts<TTransaction> {
  readonly server: Server
  readonly installation: Installation
  readonly transactions: Transactions<TTransaction>
}

/** Assembles the inbox or the outbox. */
export function createStore<TTransaction>(
  axis: Axis,
  { server, installation, transactions }: StoreParts<TTransaction>,
): MessageStore<TTransaction> {
  const { [axis]: context, schema, signals, sessions, suspects } = installation
  const claims = installation.claims[axis]
  const leasing = createLeasing(context, { sessions, signals, claims })
  const queries = createQueries(context)
  const settling = createSettling(context, leasing)
  const leaser = gateSuspects<TTransaction>(
    {
      ...settling,
      ...createCompleting(context, transactions),
      leaseOrdinary: (request) => leasing.lease(request, false),
      leaseSuspect: (request) => leasing.lease(request, true),
    },
    { axis, gate: suspects, clock: systemClock },
  )
  const chores = createChores(context)
  return {
    axis,
    leaseFeatures: { isWatched: true, offer: server.options.leaseOnWrite },
    ...createAppender(context, transactions, {
      givenUp: server.givenUp[axis],
      arrivals: createArrivals(context, signals, claims),
    }),
    ...settling,
    ...leaser,
    ...queries,
    queueStatistics: shareCounts(chores, (includeBlocked) => queueStatistics(context, includeBlocked)),
    ...createChanges(context),
    ...createRetention(context),
    deadLetters: createDeadLetterReader(context),
    chores,
    explainError,
    recordedBy: server.recordedBy,
    schemaInfo: () => schema.manager.version(),
    waitForWork: (signal, maxWaitMs, group) => signals.wait(axis, signal, maxWaitMs, group),
    isWorkSignalDegraded: () => false,
    async probe() {
      try {
        await schema.ready()
        // A replica answers every query, so the probe has to be a write. This one changes no row.
        await context.database.write(
          `write to the ${axis}`,
          `UPDATE ${context.t.queue} SET attempts = 0 WHERE seq = 0`,
        )
      } catch (error) {
        // The server may have been replaced, so its settings and the schema are checked again.
        schema.distrust()
        throw error
      }
    },
  }
}
