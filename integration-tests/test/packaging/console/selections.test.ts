import { once } from 'node:events'
import { createServer, request, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { createConsole } from '@litebus/console'
import { silentLogger } from '@litebus/core'
import { chromium, type Browser } from 'playwright-core'
import { operator, startService } from '../../../../packages/console/test/arrange.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`
}

await describeWithServices('the console, mounted behind a login and a proxy', ['chromium'], (services) => {
  let browser: Browser
  beforeAll(async () => {
    browser = await chromium.launch({
      executablePath: services.chromium,
      args: ['--disable-gpu', '--disable-quic'],
    })
  }, 120_000)
  afterAll(() => browser.close())

  /** A service, an application that mounts its console for those who have signed in, and a proxy that changes path and host. */
  async function open() {
    const scope = new AsyncDisposableStack()
    const service = scope.use(await startService(databaseKind))
    const ops = createConsole({
      storage: service.storage,
      credentials: { application: ['billing'] },
      logger: silentLogger,
      authorize: (_, { headers }: IncomingMessage) =>
        headers.cookie === 'session=on-call' ? operator : undefined,
    })
    scope.defer(() => ops.close())
    const application = await listen(
      scope.use(
        createServer((incoming, outgoing) => {
          if (incoming.url === '/login')
            outgoing.writeHead(200, { 'set-cookie': 'session=on-call; Path=/; SameSite=Lax' }).end()
          else void ops.node(incoming, outgoing)
        }),
      ),
    )
    const proxy = await listen(
      scope.use(
        createServer((incoming, outgoing) => {
          const options = { method: incoming.method, headers: { ...incoming.headers, host: 'localhost' } }
          incoming.pipe(
            request(application + String(incoming.url).replace('/team', ''), options, (answer) =>
              answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
            ).on('error', () => outgoing.destroy()),
          )
        }),
      ),
    )
    const page = await scope.use(await browser.newContext()).newPage()
    const url = `${proxy}/team/admin/litebus?page=messages&state=parked`
    expect((await page.goto(url))?.status()).toBe(403)
    await page.goto(`${proxy}/team/login`)
    return {
      ...service,
      page,
      url,
      tick: (id: string) => page.locator(`input[value="${id}"]`).check(),
      ticked: () =>
        page.locator('tbody input:checked').evaluateAll((all) => all.map((one) => one.getAttribute('value'))),
      press: (name: string) =>
        Promise.all([page.waitForEvent('load'), page.getByRole('button', { name, exact: true }).click()]),
      [Symbol.asyncDispose]: () => scope.disposeAsync(),
    }
  }

  it('purges only what was ticked, although the list has changed before Back', async () => {
    await using site = await open()
    const { page, storage, tick, press } = site
    const ids: string[] = []
    while (ids.length < 3) ids.push(...(await site.park(1)))
    const [first = '', spared = '', last = ''] = ids
    await page.goto(site.url)
    await tick(first)
    await press('Purge…')
    await storage.inbox.purge({ ids: [first] })
    await page.goBack()
    expect((await site.ticked()).filter((id) => id !== first)).toEqual([])

    await tick(last)
    await press('Purge…')
    await page.getByRole('row').getByTitle(last).waitFor()
    await page.getByLabel('Reason').fill('settled by hand')
    await page.getByLabel('Type 1 to confirm').fill('1')
    await press('Purge')
    await page.getByText('Done: 1 message deleted').waitFor()
    expect((await storage.inbox.query({})).records.map(({ message }) => message.id)).toEqual([spared])
  }, 240_000)

  it('forgets a filter after Back, and opens no plan for Enter on a row that is not ticked', async () => {
    await using site = await open()
    const { page, press } = site
    const [id = ''] = await site.park(1)
    await page.goto(site.url)
    await page.getByText('Filters', { exact: true }).click()
    await page.getByLabel('Contract', { exact: true }).fill('another')
    await press('Apply')
    await page.goBack()
    await page.locator(`input[value="${id}"]`).press('Enter')
    await page.getByLabel('Search this list').fill('CLOSED')
    await press('Search')
    expect([
      new URL(page.url()).searchParams.get('contract'),
      await page.locator('tbody tr').count(),
    ]).toEqual([null, 1])
  }, 240_000)
})
