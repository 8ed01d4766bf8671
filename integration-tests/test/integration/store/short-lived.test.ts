import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, retry } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import type { Processor, ProcessorTuning } from '@litebus/processing'
import { postgresStorage } from '@litebus/storage-postgres'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const contract = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })

type Work = (worker: Processor) => Promise<unknown>

const untilNoneIsLeased: Work = async (worker) => {
  while ((await worker.processPending()).leased > 0);
}

await describeWithServices(
  'a process that works once and ends, as a cron job does,',
  ['postgres'],
  ({ postgres }) => {
    /** Opens a database with a writer, and runs processes on it that know nothing of each other. */
    async function arrange(scope: AsyncDisposableStack) {
      const { url } = scope.use(await postgres.migratedDatabase())
      const { inbox: store } = scope.use(postgresStorage({ connection: url, listen: false }))
      const handled: string[] = []
      const handler = defineHandler({ contract, handle: ({ id }) => void handled.push(id) })
      const run = async (work: Work, tuning: ProcessorTuning = {}): Promise<readonly string[]> => {
        await using storage = postgresStorage({ connection: url, listen: false })
        await using worker = createInboxProcessor({ store: storage.inbox, handlers: [handler], ...tuning })
        await work(worker)
        return handled
      }
      return { store, inbox: createInbox({ store, contracts: [contract] }), run }
    }

    it.each<[string, Work]>([
      ['processPending', untilNoneIsLeased],
      [
        'drain',
        (worker) => {
          worker.start()
          return worker.drain()
        },
      ],
    ])('finds by %s what a killed one had leased', async (_, work) => {
      await using scope = new AsyncDisposableStack()
      const { inbox, run, store } = await arrange(scope)
      await inbox.accept(contract, { id: 'left' })
      const { envelopes } = await store.lease({ owner: 'killed', limit: 1, leaseMs: 1, maxAttempts: 10 })
      expect(envelopes).toHaveLength(1)
      expect(await run(work)).toEqual(['left'])
    })

    it('finds what is due for another attempt with batches of one', async () => {
      await using scope = new AsyncDisposableStack()
      const { inbox, run, store } = await arrange(scope)
      await inbox.accept(contract, { id: 'again' })
      const failing = defineHandler({ contract, handle: () => retry({ code: 'LATER', afterMs: 0 }) })
      await scope.use(createInboxProcessor({ store, handlers: [failing] })).processPending()
      expect(await run(untilNoneIsLeased, { batchSize: 1 })).toEqual(['again'])
    })

    it('finds a key behind thousands that are not due', async () => {
      await using scope = new AsyncDisposableStack()
      const { inbox, run } = await arrange(scope)
      await inbox.acceptBatch(
        Array.from({ length: 5000 }, (_, index) => ({
          contract,
          message: { id: 'later' },
          options: { orderingKey: `a${String(index)}`, visibility: { afterMs: 3_600_000 } },
        })),
      )
      await inbox.accept(contract, { id: 'due' }, { orderingKey: 'z' })
      expect(await run(untilNoneIsLeased)).toEqual(['due'])
    })
  },
)
