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
})
