import { silentLogger, systemClock, wireHeaders, type MessageStore, type Transport } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { hopHeaders } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport, type MemoryBroker } from '@litebus/transport-memory'
import {
  brokerPlace,
  createRedrive,
  memoryAudit,
  storePlace,
  type Approval,
  type Redrive,
  type RedriveOptions,
} from '../src/index.ts'

export const source = 'orders.dead'
export const credentials = { application: ['billing'] }

/** An approval for both places that is valid for a while. */
export function approval(over: Partial<Approval> = {}): Approval {
  return {
    approver: 'on-call',
    reason: 'the warehouse is open again',
    scope: [source, 'inbox'],
    expiresAt: new Date(Date.now() + 3_600_000),
    ...over,
  }
}

export interface Bench {
  readonly broker: MemoryBroker
  readonly transport: Transport
  readonly inbox: MessageStore
  readonly audit: ReturnType<typeof memoryAudit>
  readonly redrive: (over?: Partial<RedriveOptions>) => Redrive
  /** Puts dead letters into the queue, and returns their ids. */
  readonly park: (count: number, headers?: Readonly<Record<string, string>>) => Promise<readonly string[]>
  /** Parks messages in the inbox. */
  readonly parkRows: (count: number, code: string) => Promise<readonly string[]>
  readonly ready: (queue: string) => number
}

export function bench(clock = systemClock): Bench {
  const broker = memoryBroker({
    clock,
    queues: [{ name: 'orders' }, { name: source }, { name: 'elsewhere' }],
  })
  const transport = memoryTransport({ broker })
  const inbox = memoryStorage().inbox as unknown as MessageStore
  const audit = memoryAudit()
  const places = [
    storePlace({ store: inbox, principal: 'operator' }),
    brokerPlace({ transport, source, principal: 'operator', quietMs: 20 }),
  ]
  return {
    broker,
    transport,
    inbox,
    audit,
    redrive: (over) => createRedrive({ places, audit, credentials, logger: silentLogger, ...over }),
    async park(count, headers = {}) {
      const ids = Array.from({ length: count }, () => uuidV7())
      const outcomes = await transport.publisher.publish(
        ids.map((messageId) => ({
          destination: source,
          messageId,
          body: Buffer.from(`{"id":"${messageId}"}`),
          headers: {
            [wireHeaders.contractName]: 'order-placed',
            [wireHeaders.contractVersion]: '1',
            [hopHeaders.originDestination]: 'orders',
            [hopHeaders.failureCategory]: 'UNKNOWN',
            [hopHeaders.failureCode]: 'WAREHOUSE_CLOSED',
            [hopHeaders.retryAttempt]: '3',
            [hopHeaders.firstFailureAt]: '2026-01-02T03:04:05.000Z',
            [hopHeaders.lastFailureAt]: '2026-01-02T03:05:05.000Z',
            [hopHeaders.deadLetter]: 'true',
            own: 'header',
            ...headers,
          },
        })),
      )
      if (outcomes.some(({ status }) => status !== 'confirmed')) throw new Error('expected all to be parked')
      return ids
    },
    async parkRows(count, code) {
      const ids = Array.from({ length: count }, () => uuidV7())
      await inbox.append(
        ids.map((id) => ({ id, contractName: 'order-placed', contractVersion: 1, body: Buffer.from('{}') })),
      )
      const { envelopes } = await inbox.lease({ owner: 'w', limit: count, leaseMs: 60_000, maxAttempts: 9 })
      await inbox.settle(
        envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code })),
      )
      return ids
    },
    ready: (queue) => broker.count(queue).ready,
  }
}
