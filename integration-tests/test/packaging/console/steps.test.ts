import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { chromium, type Page } from 'playwright-core'
import { lineCount, lineOf, openBusyWorkflows, task } from '../../../support/operations/busy-workflows.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

await describeWithServices(
  'a page shows only what is known of limits, steps and output',
  ['chromium'],
  (services) => {
    const scope = new AsyncDisposableStack()
    let service: Awaited<ReturnType<typeof openBusyWorkflows>>
    let page: Page
    let address: string
    beforeAll(async () => {
      service = scope.use(await openBusyWorkflows(databaseKind))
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

    /** Sends a task, and opens its page once that has a text. */
    async function show(fate: string, text: string): Promise<string> {
      const { id } = await service.bus.send(task, fate)
      const url = `?page=message&axis=inbox&id=${id}`
      await service.pages.shows(url, text)
      await page.goto(address + url)
      return page.locator('main').innerText()
    }

    it('names the limit for which a step waits, and no time, and raises it without changing its period', async () => {
      await show('is limited', 'Succeeded')
      const text = await show('is limited', 'its rateLimit of 1 per 60 s')
      expect(text).not.toMatch(/Due|in \d+ min/u)
      await open('Show the group and its limits')
      await open('Change limits…')
      expect(await page.getByLabel('Concurrency per instance').count()).toBe(0)
      await page.getByLabel('Starts per period').fill('3')
      await press('Show the plan')
      await page.getByText('from 1 per 60 s to 3 per 60 s').waitFor()
      await page.getByLabel('Reason').fill('a larger quota')
      await press('Change limits')
      expect((await service.operations.limits('provider')).limitChange?.override).toEqual({
        rateLimit: { max: 3, perMs: 60_000 },
      })
    })

    it('lists each running step with its own start', async () => {
      await show('hangs', 'running for')
      const rows = await page.locator('.steps .name').allInnerTexts()
      expect(rows.map((row) => row.replaceAll(/\s+/gu, ' ')).sort()).toEqual([
        expect.stringMatching(/^bank running for .* since /u),
        expect.stringMatching(/^post running for .* since /u),
        expect.stringMatching(/^quick finished/u),
      ])
    })

    it('shows the errors of a step that has succeeded after retries', async () => {
      await show('recovers', 'finished at attempt 3')
      expect(await page.locator('.steps .notice p').allInnerTexts()).toEqual([
        expect.stringContaining('the <bank> has refused attempt 1'),
        expect.stringContaining('the <bank> has refused attempt 2'),
      ])
    })

    it('keeps the place in the output on a refresh, and has all of it in pages', async () => {
      await show('logs', 'deploy running')
      const box = page.locator('.output')
      await box.evaluate((element) => {
        element.scrollTop = -5000
        element.closest('main')?.setAttribute('id', 'before')
      })
      await page.locator('#before').waitFor({ state: 'detached' })
      expect(await box.evaluate(({ scrollTop }) => scrollTop)).toBe(-5000)

      await open('Read all from the start')
      let text = (await page.locator('pre').textContent()) ?? ''
      while ((await page.getByRole('link', { name: 'Next page' }).count()) > 0) {
        await open('Next page')
        text += (await page.locator('pre').textContent()) ?? ''
      }
      expect(text).toBe(Array.from({ length: lineCount }, (_, index) => lineOf('build', index)).join(''))
    })
  },
)
