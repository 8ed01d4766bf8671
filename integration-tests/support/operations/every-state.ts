/* A service that can put a message into every state, with the three tools of its operator. */
import { defineWorkflow, type BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, reject, silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations, type MessageSelection } from '@litebus/operations'
import { openConsole } from '../../../packages/console/test/arrange.ts'
import type { DatabaseKind } from '../storages/test-database.ts'
import { by } from './in-memory.ts'
import { openBilling } from './installation.ts'

const hourMs = 3_600_000
export const mail = defineJob<string>({ name: 'mail', version: 1 })
export const order = defineJob<string>({ name: 'order', version: 1 })
/** A workflow without `onCancel`. */
export const payout = defineJob<string>({ name: 'payout', version: 1 })
const paid = defineContract<number>({ name: 'paid', version: 1 })

/** The payload of a message says how far it gets. After `repair`, nothing fails any more. */
export async function openEveryState(kind: DatabaseKind, more: Partial<BusOptions<unknown>> = {}) {
  const billing = await openBilling(kind)
  const provider = { isRepaired: false }
  const call = (fate: string) => {
    if (provider.isRepaired) return undefined
    if (fate === 'retries') throw new Error('answered 503')
    return fate === 'fails' ? reject({ code: 'DECLINED' }) : undefined
  }
  const backoff = { initialDelayMs: hourMs, maxDelayMs: hourMs, jitter: 'none' } as const
  const handlers = [
    defineHandler({ contract: mail, backoff, handle: call }),
    defineWorkflow({
      contract: order,
      backoff,
      onCancel: 'throw',
      async handle(fate, { step, sleep, receive, run }) {
        await step('reserve', () => 1)
        await step('charge', () => call(fate))
        if (fate === 'sleeps') await sleep('rest', hourMs)
        if (fate === 'receives') await receive('payment', paid, { timeoutMs: hourMs })
        if (fate === 'has a child') await run('notify', mail, 'retries')
        if (fate === 'leaves a child')
          await Promise.all([run('notify', mail, 'retries'), step('ship', () => call('fails'))])
        const failing = Number(/^has (\d+) failed children$/u.exec(fate)?.[1] ?? 0)
        await Promise.all(
          Array.from({ length: failing }, (_, index) => run(`part ${String(index)}`, mail, 'fails')),
        )
        return fate === 'rejects' ? call('fails') : undefined
      },
    }),
    defineWorkflow({ contract: payout, handle: (_, { sleep }) => sleep('rest', hourMs) }),
  ]
  const bus = billing.scope.use(
    await createTestBus({
      service: 'billing',
      storage: billing.open(),
      handlers,
      logger: silentLogger,
      ...more,
    }),
  )
  const options = {
    storage: billing.storage,
    credentials: { application: ['app'] },
    logger: silentLogger,
    ...(more.encryption && { encryption: more.encryption }),
  }
  const operations = createOperations(options)
  return {
    ...billing,
    bus,
    provider,
    options,
    operations,
    pages: billing.scope.use(openConsole(options)),
    act: (action: 'cancel' | 'skip', selection: MessageSelection) =>
      operations.act({ action, ...selection }, by),
    /** Resolves once the clock of the store is in a later millisecond, which is the precision of a plan. */
    async passMillisecond(): Promise<void> {
      const { now } = await billing.storage.timers.state()
      while ((await billing.storage.timers.state()).now <= now + 1);
    },
    /** Stores commands in the outbox. */
    async queueCommands(count: number, orderingKey: string): Promise<void> {
      const command = {
        contractName: 'charge',
        contractVersion: 1,
        body: Buffer.from('1'),
        topic: 'service:bank',
      }
      await billing.storage.outbox.append(
        Array.from({ length: count }, () => ({ ...command, id: uuidV7(), orderingKey })),
      )
    },
    /** Does the work of a relay, and returns the ids of those commands that it has published. */
    async relay(): Promise<string[]> {
      const { outbox } = billing.storage
      const ids: string[] = []
      for (;;) {
        const { envelopes } = await outbox.lease({
          owner: 'relay',
          limit: 100,
          leaseMs: hourMs,
          maxAttempts: 9,
        })
        if (envelopes.length === 0) return ids
        await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
        ids.push(...envelopes.flatMap(({ message }) => (message.contractName === 'charge' ? message.id : [])))
      }
    },
    /** Runs the handlers until something has ended, as a redrive needs for its stages. */
    async whileHandling<T>(pending: Promise<T>): Promise<T> {
      const state = { isPending: true }
      const ended = pending.finally(() => (state.isPending = false))
      ended.catch(() => undefined)
      while (state.isPending) await bus.runUntilIdle()
      return ended
    },
  }
}

export type EveryState = Awaited<ReturnType<typeof openEveryState>>
