import { expect, it } from '@jest/globals'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { examplesOf } from '../../../support/readmes/read-examples.ts'
import { postgres } from '../../../support/services/services.ts'

/** Creates the tables of a guide, and runs a program that imports its module. Returns the JSON that the program prints. */
async function runWith(guide: string, program: string): Promise<unknown> {
  const page = `docs/guides/${guide}.md`
  await using database = await (await postgres()).migratedDatabase()
  await using project = await createExampleProject()
  for (const example of await examplesOf([page])) await project.add(example)
  const tables = /^```sql\n(.*?)^```/msu.exec(readPage(page))?.[1]
  const code = `import { createTestBus } from '@litebus/bus/testing'
    import { silentLogger as logger } from '@litebus/core'
    import { postgresStorage } from '@litebus/storage-postgres'
    import pg from 'pg'
    import * as guide from './docs-guides-${guide}/${guide}.ts'
    const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
    await pool.query(${JSON.stringify(tables)})
    const open = (options) => createTestBus({ storage: postgresStorage({ connection: process.env.DATABASE_URL }), logger, ...options })
    ${program}
    await pool.end()`
  await project.add({ name: 'main', code })
  return JSON.parse(await project.run('main', { DATABASE_URL: database.url }, 120_000))
}

it('the digest mails each line once, although the provider loses its first answers', async () => {
  const mails = (await runWith(
    'digests',
    `const mails = new Map()
    const bus = await open({ handlers: [guide.digestWorkflow(async (user, lines, key) => {
      if (mails.has(key)) return
      mails.set(key, lines)
      if (mails.size === 1) await guide.addLine(bus, user, 'during the mail')
      throw new Error('the answer was lost')
    })] })
    for (let n = 0; n < 101; n++) await guide.addLine(bus, 'ada', String(n))
    await bus.advance(3 * 3_600_000)
    console.log(JSON.stringify([...mails.values()]))
    await bus.stop()`,
  )) as string[][]
  expect(mails).toEqual([Array.from({ length: 100 }, (_, n) => String(n)), ['100', 'during the mail']])
}, 180_000)

it('webhooks are signed, retried, logged and disabled, and by default do not reach a private address', async () => {
  const seen = await runWith(
    'webhooks',
    `import { createHmac } from 'node:crypto'
    import { once } from 'node:events'
    import { createServer } from 'node:http'
    import { text } from 'node:stream/consumers'
    const key = Buffer.alloc(32, 7)
    const statuses = { '/flaky': [500, 204], '/gone': [410], '/guarded': [204] }
    const requests = []
    const server = createServer(async (request, response) => {
      const { 'webhook-id': id, 'webhook-timestamp': time, 'webhook-signature': signature } = request.headers
      const expected = createHmac('sha256', key).update([id, time, await text(request)].join('.')).digest('base64')
      requests.push({ url: request.url, id, isSigned: signature === 'v1,' + expected })
      response.writeHead(statuses[request.url].shift()).end()
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    for (const path of Object.keys(statuses))
      await pool.query('insert into webhook_endpoint (tenant_id, url, secret) values ($1, $2, $3)',
        [path, 'http://127.0.0.1:' + server.address().port + path, 'whsec_' + key.toString('base64')])

    const bus = await open(guide.webhookOptions(pool, { allowPrivateIPAddress: true, filter: (address) => address === '127.0.0.1' }))
    for (const tenant of ['/flaky', '/gone']) await guide.emit(bus, tenant, 'order.paid', { id: 7 })
    await bus.advance(60_000)
    const afterDisabling = await guide.emit(bus, '/gone', 'order.paid', { id: 8 })
    await bus.stop()
    const guarded = await open(guide.webhookOptions(pool))
    await guide.emit(guarded, '/guarded', 'order.paid', { id: 9 })
    await guarded.runUntilIdle()
    await pool.query("update webhook_endpoint set failing_since = failing_since - interval '6 days'")
    await guarded.advance(60_000)
    await guarded.stop()

    const { rows } = await pool.query(\`select tenant_id, is_disabled, array_agg(outcome order by attempted_at) as outcomes
      from webhook_endpoint join webhook_attempt on id = endpoint_id group by 1, 2 order by 1\`)
    const ids = new Set(requests.map(({ id }) => id)).size
    console.log(JSON.stringify({ rows, ids, afterDisabling, requests: requests.map(({ url, isSigned }) => url + ' ' + isSigned).sort() }))
    server.close()`,
  )
  expect(seen).toEqual({
    rows: [
      { tenant_id: '/flaky', is_disabled: false, outcomes: ['500', '204'] },
      { tenant_id: '/gone', is_disabled: true, outcomes: ['410'] },
      { tenant_id: '/guarded', is_disabled: true, outcomes: ['NOT_SENT', 'NOT_SENT'] },
    ],
    ids: 2,
    afterDisabling: [],
    requests: ['/flaky true', '/flaky true', '/gone true'],
  })
}, 180_000)
