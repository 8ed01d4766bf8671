import { readFile } from 'node:fs/promises'
import { expect, it } from '@jest/globals'
import pg from 'pg'
import { checkOutRelease, previousRelease } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const code = await readFile(
  new URL('../../../fixtures/released-programs/two-services.ts', import.meta.url),
  'utf8',
)
const timeoutMs = 400_000

await describeWithServices('two services', ['postgres', 'rabbitmq'], (services) => {
  it(
    'of the previous release handle each message and step once and in order through a rolling upgrade and its rollback',
    async () => {
      await using scope = new AsyncDisposableStack()
      const { url } = scope.use(await services.postgres.createDatabase())
      const vhost = scope.use(await services.rabbitmq.createVhost())
      const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
      await pool.query(`create table effects (instance text, service text, n int, at serial);
      create table steps (instance text, name text, n int, at serial);
      create table running (instance text); create table counter as select 0 as n, true as is_open`)
      const released = scope.use(await createExampleProject((await checkOutRelease(previousRelease)).folder))
      const current = scope.use(await createExampleProject())
      for (const project of [released, current]) await project.add({ name: 'service', code })

      const numbersOf = async (query: string, ...values: unknown[]) =>
        (await pool.query<{ n: number }>(query, values)).rows.map(({ n }) => n)
      const untilTwoRows = (expectation: string, query: string, ...values: unknown[]) =>
        eventually(
          async () => {
            expect(await numbersOf(query, ...values)).toHaveLength(2)
          },
          { expectation, timeoutMs: 90_000 },
        )
      const start = async (project: ExampleProject, name: string) => {
        await pool.query('insert into running values ($1)', [name])
        const running = project.run(
          'service',
          { DATABASE_URL: url, AMQP_URL: vhost.url, INSTANCE: name },
          timeoutMs,
        )
        const stop = async () => {
          await pool.query('delete from running where instance = $1', [name])
          expect(JSON.parse(await running)).toEqual([])
        }
        scope.defer(stop)
        const work = async () =>
          untilTwoRows(
            `the ${name} instance to work`,
            'select from effects where instance = $1 and at > $2 group by service having count(*) > 30',
            name,
            ...(await numbersOf('select coalesce(max(at), 0) as n from effects')),
          )
        await Promise.race([running, work()])
        return { work, stop }
      }

      const old = await start(released, 'old')
      const upgraded = await start(current, 'upgraded')
      await old.work()
      await old.stop()
      await upgraded.work()
      await untilTwoRows(
        'the upgraded instance to begin a shipment, and to finish one',
        `select from steps where instance = 'upgraded' group by name`,
      )
      const rolledBack = await start(released, 'rolled back')
      await upgraded.stop()
      await rolledBack.work()

      const [sent = 0] = await numbersOf('update counter set is_open = false returning n')
      await untilTwoRows(
        'all orders to be confirmed',
        'select from effects group by service having count(distinct n) = $1',
        sent,
      )
      const shipments = await numbersOf('select n from generate_series(10, $1::int, 10) n', sent)
      await eventually(
        async () => {
          expect(
            await numbersOf(
              `select n from steps group by n having array_agg(name order by at) = '{reserve,ship}' order by n`,
            ),
          ).toEqual(shipments)
        },
        { expectation: 'all orders to be shipped', timeoutMs: 90_000 },
      )
      await rolledBack.stop()
      const { rows } = await pool.query(
        `select distinct string_agg(instance, ', ' order by at) as path from steps group by n`,
      )
      expect(rows).toEqual(
        expect.arrayContaining([{ path: 'old, upgraded' }, { path: 'upgraded, rolled back' }]),
      )
      const expected = await numbersOf('select n from generate_series(1, $1::int) n order by n % 5, n', sent)
      for (const service of ['billing', 'orders']) {
        expect(
          await numbersOf('select n from effects where service = $1 order by n % 5, at', service),
        ).toEqual(expected)
        expect(await numbersOf(`select version as n from litebus_${service}.migration`)).toEqual(
          expect.arrayContaining([10, 11]),
        )
      }
    },
    timeoutMs,
  )
})
