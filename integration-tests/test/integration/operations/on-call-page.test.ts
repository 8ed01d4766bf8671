import { expect, test } from '@jest/globals'
import { defineContract, defineHandler, reject, retry } from '@litebus/core'
import { openInstallation } from '../../../support/operations/installation.ts'
import { runLine } from '../../../support/operations/runbook.ts'
import { readPage } from '../../../support/readmes/pages.ts'

const ship = defineContract<null>({ name: 'ship', version: 1 })
const notify = defineContract<null>({ name: 'notify', version: 1 })
const remind = defineContract<null>({ name: 'remind', version: 1 })
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g

/** Each command that the page shows after a prompt, with its output. */
const transcripts = [...readPage('docs/operations/on-call.md').matchAll(/^\$ (.+)\n([^$`]*)/gm)].map(
  ([, command = '', output = '']) => ({ command, output }),
)

/** Leaves out the ids, times and column widths, which differ in each run. */
const shapeOf = (output: string): string =>
  output
    .replaceAll(uuid, 'ID')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
    .replaceAll(/\+[\d.]+ m?s/g, '')
    .replaceAll(/ +/g, ' ')
    .trim()

test('the commands of the page "On call" print what it shows', async () => {
  await using billing = await openInstallation()
  const bus = await billing.start({
    handlers: [
      defineHandler({ contract: ship, handle: () => reject({ code: 'NO_ADDRESS' }) }),
      defineHandler({ contract: notify, handle: () => undefined }),
      defineHandler({ contract: remind, handle: () => retry({ code: 'MAIL_DOWN', afterMs: 3_600_000 }) }),
    ],
  })
  const { id } = await bus.send(ship, null, { orderingKey: 'order-123' })
  await bus.send(notify, null, { orderingKey: 'order-123' })
  await bus.send(remind, null)
  await bus.drain(120_000)
  await bus.stopHandlers()

  const env = { USER: 'on-call', LITEBUS_DATABASE_URL: billing.url, LITEBUS_SERVICE: 'billing' }
  expect(transcripts).toHaveLength(5)
  for (const { command, output } of transcripts) {
    const { out } = await runLine(command.replace(uuid, id), { env })
    expect([command, shapeOf(out)]).toEqual([command, shapeOf(output)])
  }
}, 240_000)
