import { setTimeout } from 'node:timers/promises'
import { defineContract, type Transport } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { createIngress, type Ingress } from '@litebus/ingress'
import { postgresStorage } from '@litebus/storage-postgres'
import { contractName, type IngressRound, type OwnSide } from './broker-round.ts'

const contract = defineContract<unknown>({ name: contractName, version: 1 })

/**
 * Transport, ingress, inbox; batches on, as its README advises for throughput. `maxWaitMs` has to be long enough for the
 * broker to fill a batch, since the floor stores full batches only.
 */
export async function ingressProduct(
  round: IngressRound,
  transport: Transport,
  maxWaitMs = 20,
): Promise<OwnSide> {
  const { databaseUrl, queue, kind, messages, batch, prefetch } = round
  const storage = postgresStorage({ connection: databaseUrl, schema: `product_${kind}` })
  await storage.schema.migrate()
  await transport.probe(queue.name)
  let ingress: Ingress | undefined
  return {
    name: `product, ${kind}`,
    prepare: () => queue.fill(kind, messages),
    async run() {
      ingress = createIngress({
        transport,
        source: queue.name,
        allowLossyDiscards: true,
        inbox: createInbox({ store: storage.inbox, contracts: [contract] }),
        contracts: [contract],
        maxInFlightMessages: prefetch,
        batch: { enabled: true, size: batch, maxWaitMs },
      })
      await ingress.start()
      return untilAcknowledged(ingress, messages, maxWaitMs / 4)
    },
    async end() {
      await ingress?.stop()
    },
    async [Symbol.asyncDispose]() {
      await transport.close()
      await storage.close()
    },
  }
}

/** Looks at the counts from time to time: telemetry would cost the product what the hand-written loop does not have. */
async function untilAcknowledged(ingress: Ingress, messages: number, everyMs: number): Promise<number> {
  for (;;) {
    const { acked, inFlight, deliveries } = ingress.counts()
    if (acked + inFlight < deliveries) throw new Error('expected every delivery to be acknowledged')
    if (acked >= messages) return acked
    await setTimeout(everyMs)
  }
}
