import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { openConsole, order, startService, urlIn } from '../arrange.ts'

const page = '?page=send&contract=order'
const rounded = '{"amount": 0.12345678901234567890}'
const formWith = (fields: Record<string, string>) => ({
  id: crypto.randomUUID(),
  body: '1',
  reason: 'a trial',
  ...fields,
})
const insisting = ({ headers }: Response) => ({ 'as-typed': String(headers.get('litebus-as-typed')) })

async function openSending() {
  const service = await startService()
  const ops = openConsole({ storage: service.storage, allowSend: true })
  await ops.shows('?page=send', 'order 1 default')
  const stored = async () => (await service.storage.inbox.query({})).records.map(({ message }) => message)
  return { ...service, ops, stored }
}

test.each([
  ['tenant', 'acme ', 'the tenant "acme " begins'],
  ['key', '\u200bk', 'the ordering key "U+200Bk" begins'],
  ['idempotency-key', 'k\r', 'the idempotency key "kU+000D" begins'],
  ['body', rounded, 'The first is at line 1, column 12'],
])(
  'a doubtful %s is asked for again, and sent if the user insists on that value',
  async (name, value, warning) => {
    await using service = await openSending()
    const { ops, stored } = service
    const form = formWith({ [name]: value })
    const refused = await ops.post(page, form)
    expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining(warning)])
    expect((await ops.post(page, { ...form, ...insisting(refused), [name]: `${value} ` })).status).toBe(400)
    expect(await stored()).toEqual([])
    expect((await ops.post(page, { ...form, ...insisting(refused) })).status).toBe(303)
    expect(await stored()).toHaveLength(1)
  },
)

test('a copy keeps the padded tenant and key of its original without a question', async () => {
  await using service = await openSending()
  const { ops, stored } = service
  const [id = ''] = await service.park(1, { tenantId: 'acme ', orderingKey: 'k\n' })
  const action = await ops.action(`?page=send&copy=${id}`)
  expect((await ops.post(action, formWith({ tenant: ' acme' }))).status).toBe(400)
  // A browser removes the line break from the field.
  expect((await ops.post(action, formWith({ tenant: 'acme ', key: 'k' }))).status).toBe(303)
  const keys = { tenantId: 'acme ', orderingKey: 'k\n' }
  expect(await stored()).toMatchObject([keys, keys])
})

test('a correction with a rounded number is asked for again, and a repeated field is refused', async () => {
  await using service = await openSending()
  const { ops } = service
  const url = `?page=correct&axis=inbox&id=${String(await service.park(1))}`
  const form = formWith({
    body: rounded,
    digest: urlIn(await ops.html(url), /name="digest" value="([^"]+)"/u),
  })
  const repeated = await ops.post(url, { ...form, body: '{"a":1,"a":2}', 'as-typed': 'all' })
  expect(await repeated.text()).toContain('repeated field at line 1, column 8')
  const refused = await ops.post(url, form)
  expect(await refused.text()).toContain('more digits')
  expect((await ops.post(url, { ...form, ...insisting(refused) })).status).toBe(303)
})

test('a signal with a rounded number is asked for again', async () => {
  const url = `?page=signal&id=${crypto.randomUUID()}&step=a&signal=b`
  const refused = await openConsole().post(url, formWith({ body: rounded, version: '1' }))
  expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining('more digits')])
})

test('the form claims nothing and warns of repeats, and another payload under a used key is refused', async () => {
  await using service = await openSending()
  const { ops } = service
  expect(await ops.text(page)).toMatch(/^(?!.*would be stored).*charged again.*Send job.*Handler groups/su)
  const send = async (body: string) => {
    const { headers } = await ops.post(page, formWith({ body, 'idempotency-key': 'ticket' }))
    return ops.text(String(headers.get('location')))
  }
  expect(await send('100')).not.toContain('existed already')
  expect(await send('100')).toContain('existed already, and keeps its payload')
  const refused = await ops.post(page, formWith({ body: '10', 'idempotency-key': 'ticket' }))
  expect([refused.status, await refused.text()]).toEqual([409, expect.stringContaining('another payload')])
})

test('the plan of an extra run of a schedule has its last run, and refuses a repeat', async () => {
  const storage = memoryStorage()
  await using bus = createBus({
    storage: storage.another(),
    handlers: [defineHandler({ contract: order, handle: () => undefined })],
    schedules: [{ name: 'payout', contract: order, cron: '0 0 1 1 *', missed: 'once', message: () => ({}) }],
    logger: silentLogger,
  })
  await bus.start()
  const { shows, post, action } = openConsole({ storage })
  const plan = '?page=runSchedule&name=payout'
  await shows(plan, 'has not run yet')
  await post(await action(plan), { reason: 'missed' })
  expect(await shows(plan, 'Its last run was requested by hand')).toMatch(
    /Nothing would be changed.*paid again/su,
  )
  expect(await shows(`${plan}&again=on`, 'paid again')).not.toContain('would be refused')
})
