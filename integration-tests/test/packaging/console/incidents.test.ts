import { once } from 'node:events'
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals'
import { createBus, type BusOptions, type LiteBus } from '@litebus/bus'
import { serveConsole } from '@litebus/console'
import { defineContract, defineHandler, reject, retry, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { chromium, type Page } from 'playwright-core'
import { z } from 'zod'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const placed = defineContract<string>({ name: 'order-placed', version: 1, stream: 'orders' })
const misspelt = defineContract<string>({ name: 'order-paid', version: 1, stream: 'odrers' })
const charge = defineContract({ name: 'charge', version: 1, schema: z.object({ card: z.string() }) })
const report = defineContract({ name: 'report', version: 1 })
const refund = defineContract({ name: 'refund', version: 1 })

await describeWithServices('an operator in the console', ['chromium', 'postgres'], (services) => {
  const resources = new AsyncDisposableStack()
  const charged: string[] = []
  let isBankOpen = false
  let orders: LiteBus<unknown>
  let billing: LiteBus<unknown>
  let page: Page
  let url: string

  const handlers = [
    defineHandler({
      contract: placed,
      handle: async (card, { send }) => {
        await send(charge, { card })
      },
    }),
    defineHandler({ contract: report, group: 'reports', handle: () => undefined }),
    defineHandler({
      contract: charge,
      async handle({ card }, { signal }) {
        if (card === 'invalid') return reject({ code: 'INVALID_CARD', reason: 'the bank does not know it' })
        if (card === 'late' && !isBankOpen) return retry({ code: 'BANK_CLOSED', afterMs: 3_600_000 })
        if (card === 'hung') await once(signal, 'abort')
        charged.push(card)
        return undefined
      },
    }),
  ]

  beforeAll(async () => {
    const database = resources.use(await services.postgres.createDatabase())
    const broker = memoryBroker()
    async function start(service: string, options: Partial<BusOptions<unknown>>): Promise<LiteBus<unknown>> {
      const storage = postgresStorage({ connection: database.url })
      const bus = createBus<unknown>({
        service,
        storage,
        transport: memoryTransport({ broker }),
        logger: silentLogger,
        ...options,
      })
      await resources.use(bus).start()
      return bus
    }
    orders = await start('orders', { publishes: [placed, misspelt] })
    const rolledBack = await start('billing', {
      handlers: [...handlers, defineHandler({ contract: refund, handle: () => undefined })],
    })
    await rolledBack.send(refund, {}, { visibility: { afterMs: 3_600_000 } })
    await rolledBack.stop()
    billing = await start('billing', {
      handlers,
      groups: { reports: { rateLimit: { max: 1, perMs: 3_600_000 } } },
      schedules: [
        {
          name: 'annual-fee',
          contract: charge,
          cron: '0 0 1 7 *',
          missed: 'once',
          message: () => ({ card: 'fee' }),
        },
      ],
    })
    const server = await serveConsole({
      service: 'billing',
      storage: billing.storage,
      contracts: [charge],
      credentials: { application: ['another'] },
      otherServices: { orders: { storage: orders.storage } },
      actor: 'on-call',
      permissions: ['view', 'payloads', 'act'],
      dataPermissions: ['edit', 'purge'],
    })
    url = resources.use(server).url
    const browser = await chromium.launch({
      executablePath: services.chromium,
      args: ['--disable-gpu', '--disable-quic'],
    })
    resources.defer(() => browser.close())
    page = await browser.newPage()
  }, 120_000)
  afterAll(() => resources.disposeAsync(), 60_000)
  beforeEach(async () => {
    charged.length = 0
    await page.goto(url)
  })

  async function navigate(step: () => Promise<void>): Promise<void> {
    await Promise.all([page.waitForEvent('load'), step()])
  }
  const open = (name: string | RegExp) =>
    navigate(() => page.getByRole('link', { name, exact: true }).first().click())
  async function search(text: string): Promise<void> {
    await page.getByLabel('Message id').fill(text)
    await navigate(() => page.keyboard.press('Enter'))
  }
  /** Selects all rows of a list by keyboard, and opens the plan of an action. */
  async function actOnRows(name: string): Promise<void> {
    await page.getByLabel('Select all rows').press('Space')
    await navigate(() => page.getByRole('button', { name }).press('Enter'))
  }
  async function confirm(fields: Record<string, string> = {}): Promise<void> {
    for (const [name, value] of Object.entries({ reason: 'incident', ...fields }))
      await page.locator(`[name=${name}]`).fill(value)
    await navigate(() => page.locator('button.primary').click())
  }
  const sees = (pattern: RegExp) =>
    eventually(
      async () => {
        const text = (await page.locator('main').innerText()).replaceAll(/\s+/gu, ' ')
        if (pattern.test(text)) return text
        await page.reload()
        throw new Error(text)
      },
      { expectation: String(pattern) },
    )
  const chargedUpTo = (card: string) =>
    eventually(() => (charged.includes(card) ? charged : Promise.reject(new Error(charged.join()))), {
      expectation: `the charge of ${card}`,
    })
  async function send(orderingKey: string, ...cards: string[]): Promise<void> {
    for (const card of cards) await billing.send(charge, { card }, { orderingKey })
  }

  it('follows an order through the services', async () => {
    await orders.publish(placed, 'visa', { orderingKey: 'order-123' })
    await open('orders')
    await search('order-123')
    await sees(
      /orders order-placed Published.*billing order-placed.*billing charge Succeeded.*Messages of orders/u,
    )
    expect(await page.locator('.trail li li li').innerText()).toContain('charge')
  })

  it('skips a poison message', async () => {
    await send('order-2', 'invalid', 'next')
    await sees(/A dead letter blocks/u)
    await open('Show blocked keys')
    await open('Skip…')
    await confirm()
    expect(await chargedUpTo('next')).toEqual(['next'])
  })

  it('corrects a payload in its place, and still finds its failure afterwards', async () => {
    await send('order-3', 'invalid', 'next')
    await sees(/A dead letter blocks/u)
    await open('Blocked keys')
    await open('Correct payload…')
    expect(JSON.parse(await page.getByLabel('Payload').inputValue())).toEqual({ card: 'invalid' })
    await page.getByLabel('Payload').fill('{ "card": 7 }')
    await page.getByLabel('Reason').fill('typo')
    await page.keyboard.press('Enter')
    await page.getByRole('alert').getByText('charge').waitFor()
    await confirm({ body: '{ "card": "corrected" }' })
    await open('Redrive…')
    await confirm({ count: '1' })
    expect(await chargedUpTo('next')).toEqual(['corrected', 'next'])
    await open('History')
    await sees(/[12] dead letter.*Past failures.*INVALID_CARD/u)
    await open('charge')
    await sees(/INVALID_CARD.*Correct payload by on-call.*Redrive by on-call.*Succeeded/u)
  })

  it('retries now', async () => {
    await send('order-4', 'late')
    await open(/^Retrying/u)
    await sees(/BANK_CLOSED/u)
    isBankOpen = true
    await actOnRows('Run now…')
    await confirm()
    expect(await chargedUpTo('late')).toEqual(['late'])
  })

  it('locates and cancels a hung handler', async () => {
    await send('order-5', 'hung')
    await open(/^Running/u)
    await sees(/order-5.*(?:worker|running) on \S+/u)
    await send('order-5', 'next')
    await actOnRows('Cancel…')
    await confirm()
    expect(await chargedUpTo('next')).toContain('next')
  })

  it('moves a timer', async () => {
    await billing.schedule(charge, { card: 'reminder' }, { key: 'order-6', afterMs: 86_400_000 })
    await search('order-6')
    await open('Move timer…')
    await page.getByLabel('New time in UTC').fill('2020-01-01T00:00')
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Apply' }).click()])
    await confirm()
    expect(await chargedUpTo('reminder')).toContain('reminder')
  })

  it('runs a schedule', async () => {
    await open('Schedules')
    await open('Run schedule…')
    await confirm()
    await open('Schedules')
    await sees(/annual-fee.*charge Succeeded/u)
    expect(charged).toContain('fee')
  })

  it('names the tenant of a flood, and cancels its messages', async () => {
    for (const tenantId of Array<string>(9).fill('busy')) await billing.send(report, {}, { tenantId })
    await open('Groups')
    await sees(/busy \(8\)/u)
    await billing.send(report, {}, { tenantId: 'quiet' })
    await open('busy (8)')
    await open('Cancel all…')
    await confirm({ count: '8' })
    await open('Messages')
    await page.getByLabel('Search this list').fill('reports')
    await navigate(() => page.keyboard.press('Enter'))
    await open('tenant')
    expect(await sees(/quiet 1/u)).not.toContain('busy')
  })

  it('fits twenty rows into the window of a laptop', async () => {
    for (let count = 0; count < 20; count++) await billing.send(report, {}, { tenantId: 'many' })
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.goto(`${url}?page=messages&tenant=many`)
    const last = await page.locator('tbody tr').nth(19).boundingBox()
    expect(last && last.y + last.height).toBeLessThanOrEqual(800)
    await open('Cancel all…')
    await confirm({ count: '20' })
  })

  it('sees that an event has reached nobody', async () => {
    await orders.publish(misspelt, '', { orderingKey: 'order-9' })
    await search('order-9')
    expect(await sees(/Published/u)).toContain('No service shown here has received it')
  })

  it('removes the subscription of a release that was rolled back', async () => {
    await page.goto(`${url}?page=runNow&contract=refund`)
    await open('Start early')
    await confirm()
    await open('All services')
    await navigate(() =>
      page
        .locator('.notice.bad a', { hasText: /\d problem/u })
        .first()
        .click(),
    )
    await sees(/has a handler for refund/u)
    await open('Unsubscribe…')
    await confirm({ count: '1' })
    await open('Problems')
    expect(await sees(/Nothing is stalled/u)).not.toContain('refund')
  })
})
