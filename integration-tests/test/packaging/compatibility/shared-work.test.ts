import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { createPool } from 'mysql2/promise'
import pg from 'pg'
import { checkOutRelease, previousRelease } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { eventually } from '../../../support/services/index.ts'
import { upgraded } from '../../../support/compatibility/upgrade-steps.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

interface Effect {
  readonly instance: string
  readonly kind: string
  readonly sender: string
  readonly n: number
}

const servers = { postgres: await postgres(), mysql: await mysql() }
const program = await readFile(
  new URL('../../../fixtures/released-programs/shared-service.ts', import.meta.url),
  'utf8',
)
const timeoutMs = 300_000

test.each(['postgres', 'mysql'] as const)(
  'on %s, the previous and the current release share messages and workflows, and the previous one starts again',
  async (storage) => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await servers[storage].createDatabase())
    const pool = scope.adopt(
      storage === 'mysql' ? createPool(url) : new pg.Pool({ connectionString: url }),
      (open) => open.end(),
    )
    const query = async (text: string) =>
      (pool instanceof pg.Pool ? (await pool.query(text)).rows : (await pool.query(text))[0]) as Effect[]
    await query('create table effects (id serial, instance text, kind text, sender text, n int)')
    const released = scope.use(await createExampleProject((await checkOutRelease(previousRelease)).folder))
    const current = scope.use(await createExampleProject())
    const code = program.replaceAll('postgres', storage)
    await released.add({ name: 'service', code: upgraded(code) })
    await current.add({ name: 'service', code: upgraded(code) })
    const sending = join(current.folder, 'sending')
    await writeFile(sending, '')

    const sentBy = new Map<string, number>()
    const start = async (project: ExampleProject, name: string) => {
      const file = join(current.folder, name)
      await writeFile(file, '')
      const env = { DATABASE_URL: url, INSTANCE: name, SENDS_WHILE: sending, RUNS_WHILE: file }
      const running = project.run('service', env, timeoutMs)
      running.catch(() => undefined)
      const stop = async () => {
        await rm(file, { force: true })
        const { sent, errors } = JSON.parse(await running) as { sent: number; errors: unknown[] }
        expect(errors).toEqual([])
        sentBy.set(name, sent)
      }
      scope.defer(stop)
      return stop
    }
    const until = (expectation: string, text: string) =>
      eventually(
        async () => {
          expect(await query(text)).not.toHaveLength(0)
        },
        { expectation, timeoutMs: 60_000 },
      )
    const untilHandled = (sender: string, instance: string) =>
      until(
        `${instance} to handle an order of ${sender}`,
        `select n from effects where kind = 'order' and sender = '${sender}' and instance = '${instance}'`,
      )
    const untilContinued = (first: string, second: string) =>
      until(
        `${second} to continue a workflow of ${first}`,
        `select n from effects a join effects b using (sender, n)
        where a.kind = 'reserve' and a.instance = '${first}' and b.kind = 'ship' and b.instance = '${second}'`,
      )

    const stopOld = await start(released, 'old')
    await untilHandled('old', 'old')
    const stopNew = await start(current, 'new')
    await Promise.all([untilHandled('old', 'new'), untilHandled('new', 'old')])
    await stopOld()
    await untilContinued('old', 'new')
    const stopRestarted = await start(released, 'restarted')
    await Promise.all([untilHandled('new', 'restarted'), untilHandled('restarted', 'new')])
    await stopNew()
    await untilContinued('new', 'restarted')
    await rm(sending)
    await stopRestarted()

    // This one sends nothing, and finishes the work of the others.
    await start(released, 'last')
    const total = [...sentBy.values()].reduce((sum, sent) => sum + sent)
    await until('all orders to be shipped', `select 1 from effects having count(*) >= ${String(3 * total)}`)
    const effects = await query('select * from effects order by id')
    for (const [name, sent] of sentBy) {
      const numbers = Array.from({ length: sent }, (_, n) => n)
      const numbersOf = (wanted: string) =>
        effects.filter(({ sender, kind }) => sender === name && kind === wanted).map(({ n }) => n)
      // The sort is stable, so it keeps the order within each key.
      const byKey = (a: number, b: number) => (a % 3) - (b % 3)
      expect(numbersOf('order').toSorted(byKey)).toEqual(numbers.toSorted(byKey))
      for (const kind of ['reserve', 'ship'])
        expect(numbersOf(kind).toSorted((a, b) => a - b)).toEqual(numbers)
    }
  },
  timeoutMs,
)
