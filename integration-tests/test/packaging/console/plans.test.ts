import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import type { MessageSelection } from '@litebus/operations'
import { chromium, type Page } from 'playwright-core'
import {
  mail,
  openEveryState,
  order,
  payout,
  type EveryState,
} from '../../../support/operations/every-state.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

await describeWithServices('an action does what its page says', ['chromium'], (services) => {
  const scope = new AsyncDisposableStack()
  let service: EveryState
  let page: Page
  let address: string
  beforeAll(async () => {
    service = scope.use(await openEveryState(databaseKind))
    const server = scope.use(
      createServer((incoming, outgoing) => void service.pages.node(incoming, outgoing)),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    address = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}/`
    const args = ['--disable-gpu', '--disable-quic']
    page = await scope.use(await chromium.launch({ executablePath: services.chromium, args })).newPage()
  }, 120_000)
  afterAll(() => scope.disposeAsync())

  const navigate = (step: Promise<unknown>) => Promise.all([page.waitForEvent('load'), step])
  const open = (name: string) => navigate(page.getByRole('link', { name, exact: true }).first().click())
  const press = (name: string) => navigate(page.getByRole('button', { name, exact: true }).click())
  const tick = (id: string) => page.locator(`input[value="${id}"]`).check()
  const sees = (text: string) => page.getByText(text).first().waitFor()
  const idsOf = async (selection: MessageSelection) =>
    (await service.operations.messages({ ...selection, limit: 1000 })).items.map(({ message }) => message.id)

  async function send(contract: typeof mail, fate: string, options = {}): Promise<string> {
    const { id } = await service.bus.send(contract, fate, options)
    await service.bus.runUntilIdle()
    return id
  }

  async function confirm(count?: number): Promise<void> {
    await page.getByLabel('Reason').fill('incident')
    if (count !== undefined) await page.getByLabel(`Type ${String(count)} to confirm`).fill(String(count))
    await navigate(page.locator('form[method=post] button').click())
  }

  /** Confirms a plan, whose response never arrives. */
  async function loseResponse(count?: number): Promise<void> {
    await page.route(
      (url) => url.searchParams.has('action-id'),
      async (route) => {
        await route.fetch({ headers: { ...route.request().headers(), 'sec-fetch-site': 'same-origin' } })
        await route.abort()
      },
      { times: 1 },
    )
    await page.getByLabel('Reason').fill('incident')
    if (count !== undefined) await page.getByLabel(`Type ${String(count)} to confirm`).fill(String(count))
    await page.locator('form[method=post] button').click()
    await sees('The console did not answer')
  }

  it('redrives all dead letters of a search, and neither skipped nor cancelled ones', async () => {
    const correlationId = 'import-7'
    const batch = Array.from({ length: 120 }, () => ({ message: 'fails', options: { correlationId } }))
    await service.bus.sendBatch(mail, batch)
    const skipped = await send(mail, 'fails', { correlationId, orderingKey: 'by hand' })
    const cancelled = await send(mail, 'retries', { correlationId })
    await service.act('skip', { ids: [skipped] })
    await service.act('cancel', { ids: [cancelled] })

    await page.goto(`${address}?page=messages&state=parked`)
    await page.getByLabel('Search this list').fill(correlationId)
    await press('Search')
    await open('Redrive all…')
    await sees('120 dead letters would be redriven')
    service.provider.isRepaired = true
    await confirm(120)
    await service.whileHandling(sees('Finished: 120 of 120'))
    service.provider.isRepaired = false
    expect(await idsOf({ correlationId, state: ['parked', 'cancelled'] })).toEqual([skipped, cancelled])
  })

  it('says that a purge deletes a workflow, and only cancels its child', async () => {
    const id = await send(order, 'leaves a child')
    await page.goto(`${address}?page=message&axis=inbox&id=${id}`)
    await open('Purge…')
    await sees('1 message would be deleted. Child jobs that are cancelled too: 1.')
    await confirm(2)
    await sees('Done: 1 message deleted.')
    expect(await page.locator('tbody tr').first().innerText()).toMatch(
      /1 message deleted.*cancelled too: 1/su,
    )
    expect(await idsOf({ causationId: id, outcome: 'cancelled' })).toHaveLength(1)
  })

  it('keeps a waiting message that has succeeded since the plan of its purge', async () => {
    const id = await send(mail, 'succeeds', { afterMs: 3_600_000 })
    await page.goto(`${address}?page=messages`)
    await tick(id)
    await press('Purge…')
    await service.operations.act({ action: 'runNow', ids: [id] }, by)
    await service.bus.runUntilIdle()
    await page.getByLabel('Reason').fill('not needed')
    await page.getByLabel('Type 1 to confirm').fill('1')
    await page.getByRole('button', { name: 'Purge', exact: true }).click()
    await page.getByRole('alert').getByText('no longer applies').waitFor()
    expect(await idsOf({ ids: [id], state: 'succeeded' })).toEqual([id])
  })

  it('counts the ticked rows', async () => {
    const ids = [await send(mail, 'retries'), await send(mail, 'retries')]
    await page.goto(`${address}?page=messages&state=retryScheduled`)
    for (const id of ids) await tick(id)
    // A style sheet does the counting, so only the accessibility tree of the browser has the number.
    const session = await page.context().newCDPSession(page)
    const { nodes } = await session.send('Accessibility.getFullAXTree')
    const texts = nodes
      .filter(({ role }) => role?.value === 'InlineTextBox')
      .map(({ name }) => String(name?.value))
    expect(texts.join('')).toMatch(/(?<!\d)2 ?selected/u)
  })

  it('offers the cancellation without cleanup that its refusal names', async () => {
    const id = await send(payout, 'sleeps')
    await page.goto(`${address}?page=message&axis=inbox&id=${id}`)
    await open('Cancel…')
    await sees('Nothing would be changed')
    await open('Cancel without cleanup')
    await confirm()
    await sees('Done: 1 message cancelled.')
    expect(await idsOf({ ids: [id], state: 'cancelled' })).toEqual([id])
  })

  it('redrives the parent of two failed children, and says so', async () => {
    const correlationId = 'two-children'
    const id = await send(order, 'has 2 failed children', { correlationId })
    await page.goto(`${address}?page=messages&state=parked&contract=mail&correlation-id=${correlationId}`)
    await open('Redrive all…')
    await sees('Redrive 2 dead letters and 1 relative')
    service.provider.isRepaired = true
    await confirm(3)
    await service.whileHandling(sees('Finished: 2 of 2'))
    await service.bus.runUntilIdle()
    service.provider.isRepaired = false
    expect(await idsOf({ ids: [id], state: 'succeeded' })).toEqual([id])
    await open('Audit')
    expect(await page.locator('tbody tr').first().innerText()).toMatch(/2 dead letters.*redriven too: 1/su)
  })

  it('replays the messages of its plan once, although more are published and it is submitted twice', async () => {
    await service.queueCommands(9, 'account')
    const planned = await service.relay()
    await page.goto(`${address}?page=replay`)
    await page.getByLabel('To the service').fill('bank')
    await press('Show the plan')
    await sees('9 messages would be replayed')
    expect(await page.locator('tbody tr', { hasText: 'charge' }).last().innerText()).toMatch(
      /charge\s+bank\s+9/u,
    )
    await service.passMillisecond()
    await service.queueCommands(5, 'account')
    await service.relay()
    await loseResponse(9)
    await confirm(9)
    const replayed: string[] = []
    await eventually(
      async () => {
        replayed.push(...(await service.relay()))
        expect((await service.operations.replays()).items).toMatchObject([{ isFinished: true }])
      },
      { expectation: 'the end of the replay' },
    )
    expect(replayed).toEqual(planned)
  })

  it('moves a timer to the time of the plan that was confirmed last, also after a lost response', async () => {
    await service.bus.schedule(mail, 'succeeds', { key: 'renewal', afterMs: 3_600_000 })
    await page.goto(`${address}?page=schedules`)
    await open('Move timer…')
    await page.getByLabel('New time in UTC').fill('2090-05-01T09:00')
    await press('Apply')
    await sees('and will be due at 1 May 2090, 09:00:00 UTC')
    await loseResponse()
    await page.getByLabel('New time in UTC').fill('2090-06-01T09:00')
    expect(await page.getByRole('button', { name: 'Move timer' }).isDisabled()).toBe(true)
    await press('Apply')
    await sees('due at 1 May 2090, 09:00:00 UTC, and will be due at 1 Jun 2090, 09:00:00 UTC')
    await confirm()
    await sees('Its new time is 1 Jun 2090, 09:00:00 UTC')
    expect((await service.operations.timers({ key: 'renewal' })).items).toMatchObject([
      { dueAt: new Date('2090-06-01T09:00Z') },
    ])
  })

  it('finds dead letters from the tab of unfinished messages, and keeps its filters without a match', async () => {
    const id = await send(mail, 'fails', { orderingKey: 'searched' })
    await page.goto(`${address}?page=messages&key=searched`)
    const search = async (text: string): Promise<void> => {
      await page.getByLabel('Search this list').fill(text)
      await press('Search')
    }
    await search('DECLINED')
    await page.locator(`input[value="${id}"]`).waitFor()
    await search('nothing of the kind')
    await sees('No message with these filters matches')
    await sees('Ordering key: searched')
    expect(await page.locator(`input[value="${id}"]`).count()).toBe(1)
  })
})
