import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { chromium } from 'playwright-core'
import { openSendingShop } from '../../../support/operations/sending-shop.ts'
import { onSources } from '../../../support/processes/on-sources.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const main = fileURLToPath(new URL('../../../../packages/cli/src/main.ts', import.meta.url))

await describeWithServices('new jobs in a browser', ['chromium', 'postgres'], (services) => {
  it('creates a job, shows its result and its link, sends a copy, and switches to local times', async () => {
    await using scope = new AsyncDisposableStack()
    const shop = scope.use(await openSendingShop('PostgreSQL'))
    const flags = ['--allow-send', '--payloads', '--link', 'Logs=https://logs.test/?q={id}']
    const child = spawn(process.execPath, [...onSources, main, 'console', '--service', 'shop', ...flags], {
      env: { USER: 'on-call', LITEBUS_DATABASE_URL: shop.operator.url },
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 240_000,
    })
    const closed = once(child, 'close')
    scope.defer(async () => {
      child.kill('SIGINT')
      await closed
    })
    const url = String(await once(child.stdout, 'data')).trim()
    const browser = scope.adopt(
      await chromium.launch({ executablePath: services.chromium, args: ['--disable-gpu', '--disable-quic'] }),
      (one) => one.close(),
    )
    const page = await browser.newPage({ timezoneId: 'Asia/Kolkata' })
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.message))
    const submit = async (payload: string) => {
      await page.getByLabel('Payload').fill(payload)
      await page.getByLabel('Reason').fill('a lost request')
      await page.getByRole('button', { name: 'Send job' }).click()
    }

    await page.goto(url)
    await page.getByRole('link', { name: 'New job' }).click()
    await page.getByRole('link', { name: 'quote' }).click()
    await submit('{"items": 3')
    await page.getByRole('alert').getByText('syntax error at line 1').waitFor()
    await submit('{"items": 3, "note": "4 Jan 2027, 20:00:00 UTC"}')
    await page.getByText('"cents": 750').waitFor()
    const id = String(new URL(page.url()).searchParams.get('id'))
    expect(await page.getByRole('link', { name: 'Logs' }).getAttribute('href')).toBe(
      `https://logs.test/?q=${id}`,
    )

    const stored = page.locator('.timeline small').first()
    const inUtc = await stored.innerText()
    const at = new Date(String(await stored.locator('time').getAttribute('datetime')))
    const inIndia = new Date(at.getTime() + 5.5 * 3_600_000).toISOString().slice(11, 19)
    expect(inUtc).toContain(`${at.toISOString().slice(11, 19)} UTC`)
    await page.getByLabel('Local time').check()
    expect(await stored.innerText()).toContain(`${inIndia} GMT+5:30`)
    expect(await page.locator('main').innerText()).not.toContain('UTC')
    await page.getByLabel('Local time').uncheck()
    expect(await stored.innerText()).toBe(inUtc)
    await page.getByLabel('Local time').check()

    await page.getByRole('link', { name: 'Send a copy…' }).click()
    expect(await page.getByLabel('Payload').inputValue()).toContain('4 Jan 2027, 20:00:00 UTC')
    await page.getByLabel('Tenant').fill('acme ')
    await submit('{"items": 4}')
    await page.getByRole('alert').getByText('the tenant "acme " begins or ends').waitFor()
    await page.getByLabel('Use it as typed').check()
    await page.getByRole('button', { name: 'Send job' }).click()
    await page.getByText('"cents": 1000').waitFor()
    expect(page.url()).not.toContain(id)

    expect(await page.locator('main').innerText()).not.toContain('"items"')
    await page.getByLabel('Show payloads').check()
    await page.getByText('"items": 4').waitFor()
    await page.getByRole('link', { name: 'Messages', exact: true }).click()
    await page.getByRole('link', { name: /^Succeeded \d+$/u }).click()
    await page.getByText('{"items":4}').waitFor()
    await page.getByLabel('Show payloads').uncheck()
    await page.getByText('{"items":4}').waitFor({ state: 'hidden' })

    // The choice outlasts a navigation and a refresh.
    await page.getByRole('link', { name: 'Overview' }).click()
    await page.getByRole('heading', { name: 'Overview' }).waitFor()
    const asOf = page.getByText(/^as of .* GMT\+5:30$/u)
    await asOf.filter({ hasNotText: await asOf.innerText() }).waitFor()
    expect(errors).toEqual([])
  }, 240_000)
})
