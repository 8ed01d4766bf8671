/* A job that charges, renders and mails. Its first mail fails, and the retry repeats nothing else. If it fails or is cancelled, it refunds. */
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger } from '@litebus/core'
import { startPostgresNode } from '@litebus/integration-tests/services'
import { postgresStorage } from '@litebus/storage-postgres'

const say = (line: string): void => void process.stdout.write(`${line}\n`)
const bill = defineJob<{ cents: number }>({ name: 'bill', version: 1 })
const render = defineJob<number, string>({ name: 'render', version: 1 })

await using database = await startPostgresNode()
const storage = postgresStorage({ connection: database.url })

const billing = defineWorkflow({
  contract: bill,
  storage,
  onCancel: 'throw',
  backoff: { initialDelayMs: 500 },
  async handle({ cents }, { transactionalStep, runAll, sleep, step }) {
    await transactionalStep('charge', async ({ transaction }) => {
      await transaction.query('insert into charges values ($1)', [cents])
      say(`charging ${String(cents)}`)
    })
    try {
      const pages = await runAll('render', render, [1, 2, 3])
      await sleep('before the mail', 1000)
      await step('mail', ({ attempt }) => {
        const files = pages.flatMap((page) => (page.state === 'succeeded' ? page.result : []))
        say(`mailing ${files.join(', ')}, attempt ${String(attempt)}`)
        if (attempt === 1) throw new Error('the mail server is down')
      })
    } catch (error) {
      await transactionalStep(
        'refund',
        async ({ transaction }) => {
          await transaction.query('insert into charges values ($1)', [-cents])
        },
        { mustFinish: true },
      )
      throw error
    }
  },
})
const rendering = defineHandler({ contract: render, handle: (page) => `${String(page)}.pdf` })

await using bus = createBus({ storage, handlers: [billing, rendering], logger: silentLogger })
await bus.start()
await bus.transaction((transaction) => transaction.query('create table charges (cents integer)'))
const { id } = await bus.send(bill, { cents: 750 })
say((await bus.jobOf(bill, id).wait({ timeoutMs: 60_000 })).state)
