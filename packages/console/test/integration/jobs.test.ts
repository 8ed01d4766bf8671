import { expect, it } from '@jest/globals'
import { defineWorkflow, jobOf, reportProgress } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, postpone, type MessageBusContext } from '@litebus/core'
import { storageKind, testStorage } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole } from '../arrange.ts'

it('the message page shows progress, output and result only with the permission for payloads', async () => {
  await using data = await testStorage(storageKind)
  const storage = data.open()
  const contract = defineJob<string, string>({ name: 'report', version: 1 })
  const handler = defineHandler({
    contract,
    handle(heading, context: MessageBusContext) {
      reportProgress(context, 'secret')
      context.reportOutput('secret')
      return heading === 'Result' ? 'secret' : postpone({ afterMs: 3_600_000 })
    },
  })
  await using bus = await createTestBus({ storage, handlers: [handler] })
  const operator = openConsole({ storage })
  const viewer = openConsole({ storage, authorize: () => ({ actor: 'viewer', permissions: ['view'] }) })
  for (const heading of ['Progress', 'Result']) {
    const { id } = await bus.deliver(contract, heading)
    const page = `?page=message&axis=inbox&id=${id}`
    expect(await operator.text(page)).toMatch(new RegExp(`${heading} \\S*secret`, 'u'))
    expect(await operator.text(page)).toMatch(/Output secret/u)
    expect(await viewer.html(page)).not.toContain('secret')
    await jobOf(bus, contract, id).cancel()
    expect(await viewer.text(page)).toContain(heading === 'Result' ? 'report Succeeded' : 'report Cancelled')
  }
})

it('the message page says when values are missing from the output', async () => {
  await using data = await testStorage(storageKind)
  const storage = data.open()
  const contract = defineJob<boolean>({ name: 'report', version: 1 })
  const circle: unknown[] = []
  circle.push(circle)
  const handler = defineHandler({
    contract,
    handle(hasGap, context: MessageBusContext) {
      context.reportOutput('one ')
      if (hasGap) context.reportOutput(circle)
      context.reportOutput('two')
    },
  })
  await using bus = await createTestBus({ storage, handlers: [handler] })
  for (const hasGap of [false, true]) {
    const { id } = await bus.deliver(contract, hasGap)
    const text = await openConsole({ storage }).text(`?page=message&axis=inbox&id=${id}`)
    expect(text).toContain('one two')
    expect(text.includes('Some values are missing')).toBe(hasGap)
  }
})

it('the message page lists steps and waits, with their values as text', async () => {
  await using data = await testStorage(storageKind)
  const storage = data.open()
  const contract = defineJob<number>({ name: 'report', version: 1 })
  const handler = defineWorkflow({
    contract,
    async handle(_, { step, sleep, runAll }) {
      await step('<b>load', () => '<b>stored')
      await Promise.all([
        sleep('nap', new Date('2100-01-01')),
        runAll('parts', contract, [1, 2], { afterMs: 3_600_000 }),
      ])
    },
  })
  await using bus = await createTestBus({ storage, handlers: [handler] })
  const page = `?page=message&axis=inbox&id=${(await bus.deliver(contract, 0)).id}`
  const operator = openConsole({ storage })
  const text = await operator.text(page)
  for (const row of [
    /load .* finished.*stored/u,
    /nap .*sleeps until 1 Jan 2100, 00:00:00 UTC/u,
    /parts .*waits for 2 of 2 child jobs/u,
  ])
    expect(text).toMatch(row)
  expect(await operator.html(page)).not.toMatch('<b>')
})
