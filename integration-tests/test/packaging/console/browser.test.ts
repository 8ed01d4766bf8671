import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { serveConsole, type Access } from '@litebus/console'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { build } from 'esbuild'
import { chromium, type Browser, type Page } from 'playwright-core'
import { onSources } from '../../../support/processes/on-sources.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, startTcpProxy } from '../../../support/services/index.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const operator: Access = {
  actor: 'on-call',
  permissions: ['view', 'payloads', 'act'],
  dataPermissions: ['edit', 'purge'],
}
const sections = ['Dead letters', 'Blocked keys', 'Workers', 'Schedules', 'Audit', 'Overview']

/** Starts a Node program that prints the URL of a console. `interrupt` returns its exit code. */
async function startProgram(args: readonly string[], input = '') {
  const child = spawn(process.execPath, [...onSources, ...args], {
    cwd: root,
    env: { PATH: process.env['PATH'] },
    timeout: 240_000,
  })
  child.stdin.end(input)
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)))
  const url = await eventually(
    () => /http:\/\/127\S+(?=\n)/u.exec(output)?.[0] ?? Promise.reject(new Error(output)),
    { expectation: 'the URL of the console', timeoutMs: 120_000 },
  )
  async function interrupt(): Promise<number | null> {
    child.kill('SIGINT')
    await closed
    return child.exitCode
  }
  return {
    url,
    interrupt,
    [Symbol.asyncDispose]: async () => {
      await interrupt()
    },
  }
}

await describeWithServices(
  'the console in a browser',
  ['chromium', 'postgres', 'startPostgresNode'],
  (services) => {
    let browser: Browser
    let page: Page
    /** Script errors and violations of the content security policy. */
    let errors: string[]

    beforeAll(async () => {
      browser = await chromium.launch({
        executablePath: services.chromium,
        args: ['--disable-gpu', '--disable-quic'],
      })
    }, 120_000)
    afterAll(() => browser.close())
    beforeEach(async () => {
      errors = []
      page = await browser.newPage()
      page.on('pageerror', ({ message }) => errors.push(message))
      page.on(
        'console',
        (line) => line.text().includes('Content Security Policy') && errors.push(line.text()),
      )
    })
    afterEach(() => page.close())

    async function sees(text: string): Promise<void> {
      await page.getByText(text).first().waitFor()
      await page.waitForLoadState()
    }
    /** Follows a link by keyboard. */
    async function open(name: string): Promise<void> {
      await Promise.all([
        page.waitForEvent('load'),
        page.getByRole('link', { name, exact: true }).first().press('Enter'),
      ])
    }
    async function enter(label: string, text: string): Promise<void> {
      await page.getByLabel(label).fill(text)
      await page.keyboard.press('Enter')
    }
    async function search(text: string): Promise<void> {
      await Promise.all([page.waitForEvent('load'), enter('Message id', text)])
    }

    it('finds an order of the quickstart, redrives the dead letter that blocks it, and sees its key drain', async () => {
      await using quickstart = await startProgram(['examples/quickstart/src/main.ts', '--console'])
      await page.goto(quickstart.url)
      await search('order-3')
      await open('order-placed')
      await sees('no rate for order-1')
      await open('Redrive…')
      await page.getByLabel('Reason').fill('the rates are loaded')
      await enter('to confirm', '2')
      await sees('Nothing was changed')
      await enter('to confirm', '1')
      await sees('Finished: 1 of 1')
      await open('customer-7')
      await page
        .getByRole('row', { name: /order-placed.*Succeeded/u })
        .nth(4)
        .waitFor()
      await open('Blocked keys')
      await sees('No key is blocked')
      await open('Audit')
      expect(await page.locator('tbody').innerText()).toMatch(
        /1 dead letter.*on-call.*the rates are loaded/su,
      )
      expect([errors, await quickstart.interrupt()]).toEqual([[], 0])
    }, 240_000)

    it('shows markup and control characters in every field as text, within the width of a phone', async () => {
      const text = `"'><u>&amp;\u202e\u001b${'w'.repeat(60)}`
      const shown = `"'><u>&amp;U+202EU+001B`
      await using database = await services.postgres.createDatabase()
      const contract = defineContract({ name: '<u>order', version: 1 })
      const bus = createBus({
        storage: postgresStorage({ connection: database.url }),
        handlers: [defineHandler({ contract, handle: () => reject({ code: 'REFUSED', reason: text }) })],
        logger: silentLogger,
      })
      await using stack = new AsyncDisposableStack()
      stack.defer(async () => {
        await bus.stop()
      })
      await bus.start()
      const ids = {
        orderingKey: text,
        tenantId: text,
        correlationId: text,
        causationId: text,
        sourceId: text,
      }
      await bus.send(contract, { text }, { ...ids, idempotency: { key: text }, headers: { '<u>': text } })
      await bus.schedule(contract, {}, { key: text, tenantId: text, afterMs: 3_600_000 })
      const credentials = { application: ['another'] }
      await using server = await serveConsole({
        ...operator,
        storage: bus.storage,
        credentials,
        actor: text,
        title: text,
        logger: silentLogger,
      })
      async function expectText(): Promise<void> {
        const content = await page.locator('main').innerText()
        expect(content).toContain(shown)
        expect(content).not.toMatch(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/u)
        expect(await page.locator('u').count()).toBe(0)
        expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(375)
      }
      await page.setViewportSize({ width: 375, height: 700 })
      await page.goto(`${server.url}?page=blocked-keys`)
      await open('Redrive…')
      await expectText()
      await page.getByLabel('Reason').fill(text)
      await enter('to confirm', '1')
      await sees('1 of 1 failed again')
      await expectText()
      await open('Groups')
      await open('Pause…')
      await enter('Reason', text)
      await sees('Resume…')
      await search(text)
      await expectText()
      for (const name of [
        contract.name,
        'Show payload',
        ...sections,
        'History',
        'Blocked keys',
        '1',
        'tenant',
        'Purge all…',
        'Schedules',
        'Move timer…',
        'Problems',
        'Dead letters',
        'REFUSED',
      ]) {
        await open(name)
        await expectText()
      }
      expect(errors).toEqual([])
    }, 240_000)

    it('is served by the CLI, and reports an unavailable database or console until it is back', async () => {
      await using database = await services.postgres.createDatabase()
      await using storage = postgresStorage({ connection: database.url })
      await storage.schema.migrate()
      const { hostname, port } = new URL(database.url)
      await using proxy = await startTcpProxy({ host: hostname, port: Number(port || 5432) })
      await using cli = await startProgram([
        'packages/cli/src/main.ts',
        'console',
        '--read-only',
        '--database',
        proxy.through(database.url),
      ])
      for (const name of ['pause', 'payload'])
        expect((await page.goto(`${cli.url}?page=${name}`))?.status()).toBe(403)
      proxy.refuse()
      proxy.cut()
      for (const name of sections) {
        await open(name)
        expect([name, await page.locator('h1').innerText()]).toEqual([name, 'Storage unavailable'])
      }
      proxy.accept()
      await sees('No bus is running')
      expect(await cli.interrupt()).toBe(0)
      await sees('This page is out of date')
    }, 240_000)

    it('is served by the CLI for several services, and edits or purges only with its flags', async () => {
      await using database = await services.postgres.createDatabase()
      for (const schema of ['litebus_orders', 'litebus_billing']) {
        await using storage = postgresStorage({ connection: database.url, schema })
        await storage.schema.migrate()
      }
      await using stack = new AsyncDisposableStack()
      const config = join(
        stack.adopt(await mkdtemp(join(tmpdir(), 'litebus-')), (path) => rm(path, { recursive: true })),
        'shipping.json',
      )
      await writeFile(config, JSON.stringify({ database: database.url, service: 'shipping' }))
      const command =
        'packages/cli/src/main.ts console --approver me --service orders --with-service billing'.split(' ')
      for (const [flag, statuses] of [
        ['--allow-edit', [404, 403]],
        ['--allow-purge', [403, 200]],
      ] as const) {
        await using cli = await startProgram([
          ...command,
          flag,
          '--database',
          database.url,
          '--with-config',
          config,
        ])
        const statusOf = async (name: string) =>
          (
            await page.goto(`${cli.url}?page=${name}&service=billing&axis=inbox&id=${crypto.randomUUID()}`)
          )?.status()
        expect([await statusOf('correct'), await statusOf('purge')]).toEqual(statuses)
        await open('All services')
        expect(await page.locator('main').innerText()).toMatch(
          /orders.*Waiting.*billing.*Waiting.*shipping.*could not be read/su,
        )
        expect(await cli.interrupt()).toBe(0)
      }
    }, 240_000)

    it('works behind a proxy that changes the path and the host', async () => {
      await using server = await serveConsole({ ...operator, storage: memoryStorage() })
      await using proxy = createServer((incoming, outgoing) => {
        const [path, query = ''] = (incoming.url ?? '').split('?')
        const headers = { ...incoming.headers, host: 'localhost' }
        if (path !== '/team/bus') outgoing.writeHead(404).end()
        else
          incoming.pipe(
            request(`${server.url}?${query}`, { method: incoming.method, headers }, (answer) =>
              answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
            ).on('error', () => outgoing.destroy()),
          )
      })
      await once(proxy.listen(0, '127.0.0.1'), 'listening')
      await page.goto(`http://127.0.0.1:${String((proxy.address() as AddressInfo).port)}/team/bus`)
      await open('Workers')
      await open('Pause the service…')
      await enter('Reason', 'maintenance')
      await sees('The whole service is paused')
      expect(await page.locator('nav').evaluate((nav) => getComputedStyle(nav).display)).toBe('flex')
      await page.close()
    })

    it('submits forms and refreshes with its focus kept, after a bundler has rewritten it', async () => {
      const contents = `
      import { serveConsole } from '@litebus/console'
      import { memoryStorage } from '@litebus/storage-memory'
      serveConsole({ ...${JSON.stringify(operator)}, storage: memoryStorage() }).then(({ url }) => console.log(url))`
      const { outputFiles } = await build({
        stdin: { contents, resolveDir: `${root}integration-tests` },
        conditions: ['@litebus/source'],
        platform: 'node',
        target: 'es2020',
        bundle: true,
        minify: true,
        keepNames: true,
        write: false,
        logLevel: 'error',
      })
      await using bundle = await startProgram(['--input-type=commonjs'], outputFiles[0]?.text)
      await page.goto(`${bundle.url}?page=pause`)
      await enter('Reason', ' ')
      await page.getByRole('alert').getByText('Give a reason').waitFor()
      await open('Overview')
      await page.getByRole('link', { name: '6 h' }).focus()
      await page.getByText(await page.getByText('as of').innerText()).waitFor({ state: 'detached' })
      expect([errors, await page.locator(':focus').innerText()]).toEqual([[], '6 h'])
    })
  },
)
