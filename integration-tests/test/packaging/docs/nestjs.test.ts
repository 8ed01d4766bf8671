import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import pg from 'pg'
import { blockOfGuide, createGuideProject, type GuideProject } from '../../../support/nestjs/guide-project.ts'
import { startApplication } from '../../../support/nestjs/start-application.ts'
import { writeTarballs } from '../../../support/packaging/pack-packages.ts'
import { removeProjects } from '../../../support/packaging/remove-projects.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

async function post(url: string, body: object): Promise<number> {
  const headers = { 'content-type': 'application/json', connection: 'close' }
  const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })
  await response.text()
  return response.status
}

await describeWithServices('the NestJS guide', ['postgres', 'rabbitmq'], ({ postgres, rabbitmq }) => {
  let work: string

  beforeAll(async () => {
    work = await mkdtemp(join(tmpdir(), 'litebus-nestjs-'))
    await writeTarballs(join(work, 'vendor'))
  }, 300_000)
  afterAll(() => {
    removeProjects(work)
  })

  async function openServers() {
    const database = await postgres.createDatabase()
    const vhost = await rabbitmq.createVhost()
    const pool = new pg.Pool({ connectionString: database.url })
    await pool.query(blockOfGuide('sql'))
    const column = async (text: string): Promise<string[]> =>
      (await pool.query<[string]>({ text, rowMode: 'array' })).rows.flat().sort()
    return {
      env: { DATABASE_URL: database.url, AMQP_URL: vhost.url },
      column,
      reaches: (text: string, expected: readonly string[]) =>
        eventually(
          async () => {
            expect(await column(text)).toEqual(expected.toSorted())
          },
          { expectation: text, timeoutMs: 40_000 },
        ),
      async [Symbol.asyncDispose]() {
        await pool.end()
        await vhost[Symbol.asyncDispose]()
        await database[Symbol.asyncDispose]()
      },
    }
  }

  describe.each([
    ['11', 'typeorm'],
    ['12', 'prisma'],
  ] as const)('on NestJS %s', (version, mainOrm) => {
    let project: GuideProject
    const built = (orm: string, name: string): string => join(project.folder, 'dist', orm, `${name}.js`)

    beforeAll(async () => {
      project = await createGuideProject(work, version)
    }, 1_200_000)

    test.each(['typeorm', 'prisma'])(
      'with %s, bills exactly the committed half of 100 overlapping orders, each for its tenant',
      async (orm) => {
        await using servers = await openServers()
        await using billing = await startApplication(built(orm, 'main'), {
          ...servers.env,
          SERVICE: 'billing',
        })
        await using orders = await startApplication(built(orm, 'main'), servers.env)
        const all = Array.from({ length: 100 }, (_, index) => ({ id: String(index), total: index % 2 }))
        const committed = all.filter(({ total }) => total > 0).map(({ id }) => id)

        const statuses = await Promise.all(
          all.map((order) => post(`${orders.url}/t${order.id}/orders`, order)),
        )

        expect(statuses).toEqual(all.map(({ total }) => (total > 0 ? 201 : 500)))
        expect(await servers.column('select tenant from litebus_orders.outbox_message')).toEqual(
          committed.map((id) => `t${id}`).sort(),
        )
        await servers.reaches(
          "select order_id || ' ' || tenant from invoices",
          committed.map((id) => `${id} t${id}`),
        )
        expect(billing.output()).not.toMatch(/WARN|ERROR/)
      },
      120_000,
    )

    test('loses nothing at a SIGTERM under load, and closes no provider or request too early', async () => {
      await using servers = await openServers()
      await using first = await startApplication(built(mainOrm, 'shop'), servers.env)
      const slow = post(`${first.url}/slow/order`, {})
      const answers = new Map<string, number>()
      const clients = Array.from({ length: 8 }, async () => {
        while (answers.size < 3000) {
          const id = crypto.randomUUID()
          answers.set(id, await post(`${first.url}/acme/orders`, { id, total: 1 }))
        }
      })
      const refused = Promise.allSettled(clients)
      await first.prints('slow request')
      await servers.reaches('select (count(*) >= 30)::text from invoices', ['true'])

      await first.terminate()
      await refused

      expect(new Set([await slow, ...answers.values()])).toEqual(new Set([201]))
      expect(await servers.column('select id from orders')).toEqual([...answers.keys()].sort())
      await using second = await startApplication(built(mainOrm, 'shop'), servers.env)
      await servers.reaches('select order_id from invoices', ['first', 'last', ...answers.keys()])
      expect(first.output() + second.output()).not.toMatch(/printer is closed| ERROR /)
    }, 180_000)

    test('reports its health, and serves the console behind its guard', async () => {
      await using servers = await openServers()
      await using shop = await startApplication(built(mainOrm, 'shop'), servers.env)
      const open = (user: string) => fetch(`${shop.url}/admin/messages`, { headers: { 'x-user': user } })
      expect(await (await fetch(`${shop.url}/health`)).json()).toMatchObject({
        info: { litebus: { status: 'up' } },
      })
      expect([(await open('admin')).status, (await open('guest')).status]).toEqual([200, 403])
    })

    test.each([
      ['host', /Invoices\.issue in Wrong: .*pass transactionHost/],
      ['adapter', /wrap it in your ORM's adapter/],
    ])('fails at bootstrap without the %s', async (missing, message) => {
      await using database = await postgres.createDatabase()
      const started = project.run(`node dist/${mainOrm}/wrong.js ${missing}`, { DATABASE_URL: database.url })
      await expect(started).rejects.toThrow(message)
    })

    test('passes its test with the runner of the project', async () => {
      await using servers = await openServers()
      expect(await project.run(`npm test -- ${mainOrm} 2>&1`, servers.env)).toContain('1 passed')
    }, 120_000)
  })
})
