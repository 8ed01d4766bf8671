import { describe, expect, it, jest } from '@jest/globals'
import { sendSignal } from '@litebus/bus'
import { retry, silentLogger } from '@litebus/core'
import {
  hour,
  note,
  open,
  parent as job,
  succeeded,
  workflow,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

describe.each(storageKinds)('a waiting workflow in %s', (kind) => {
  it.each([
    ['releaseKey', ['cancel']],
    ['holdKey', []],
  ] as const)('with onWait %s lets %j of its ordering key run', async (onWait, expected) => {
    await using service = await open(
      kind,
      workflow(({ sleep }) => sleep('cooling off', hour), { onWait }),
    )
    await service.start(1, { orderingKey: 'order' })
    await service.bus.deliver(note, 'cancel', { orderingKey: 'order' })
    expect(service.notes).toEqual(expected)
    await service.bus.advance(2 * hour)
    expect([service.notes, await service.unfinished()]).toEqual([['cancel'], 0])
  })

  it('keeps its ordering key at a backoff, also beside the sleep of a deadline', async () => {
    const applied: string[] = []
    await using service = await open(
      kind,
      workflow(
        async ({ step, sleep }) => {
          void sleep('deadline', 9 * hour)
          await step('apply', ({ attempt }) =>
            attempt === 1 ? retry({ code: 'DOWN', afterMs: hour }) : applied.push('first'),
          )
          await sleep('follow up', 5 * hour)
        },
        { onWait: 'releaseKey' },
      ),
    )
    await service.start(1, { orderingKey: 'order' })
    await service.bus.deliver(note, 'second', { orderingKey: 'order' })
    expect(service.notes).toEqual([])
    await service.bus.advance(2 * hour)
    expect([applied, service.notes]).toEqual([['first'], ['second']])
  })

  it.each(['before', 'during'])(
    'takes a signal that was sent after a cancellation %s its last receive',
    async (when) => {
      await using service = await open(
        kind,
        workflow(
          async ({ receive, sleep }) => {
            if (when === 'before') await sleep('rest', hour).catch(() => undefined)
            return receive('payment', note, { timeoutMs: hour, last: true })
          },
          { onCancel: 'throw' },
        ),
      )
      const sent = await service.start()
      await sent.cancel()
      expect(await sendSignal(service.bus, note, 'paid', { job, id: sent.id })).toBe('sent')
      await service.bus.runUntilIdle()
      expect(await sent.status()).toEqual(succeeded({ state: 'received', payload: 'paid' }))
    },
  )

  it('leaves the signal of an aborted last receive to one that waits already', async () => {
    await using service = await open(
      kind,
      workflow(async ({ receive, sleep }) => {
        const controller = new AbortController()
        await sleep('rest', hour)
        controller.abort()
        const options = { timeoutMs: hour, last: true }
        const first = receive('first', note, { ...options, signal: controller.signal }).catch(() => 'aborted')
        return Promise.all([first, receive('second', note, options)])
      }),
    )
    const sent = await service.start()
    await sendSignal(service.bus, note, 'paid', { job, id: sent.id })
    await service.bus.advance(3 * hour)
    expect(await sent.status()).toEqual(succeeded(['aborted', { state: 'received', payload: 'paid' }]))
  })

  it('names a signal that it has not received when it ends as cancelled', async () => {
    const warn = jest.fn()
    await using service = await open(
      kind,
      workflow(({ sleep }) => sleep('rest', hour), { onCancel: 'throw' }),
      { logger: { ...silentLogger, warn } },
    )
    const sent = await service.start()
    await sendSignal(service.bus, note, 'paid', { job, id: sent.id })
    await sent.cancel()
    await service.bus.runUntilIdle()
    expect(warn).toHaveBeenCalledWith(
      'messages became dead letters',
      expect.objectContaining({ code: 'SIGNAL_NOT_RECEIVED', contractName: 'litebus.signal:note' }),
    )
  })

  it.each(['before', 'during'])(
    'refuses signals after a last receive that was aborted %s its wait',
    async (when) => {
      await using service = await open(
        kind,
        workflow(async ({ receive, sleep }) => {
          const controller = new AbortController()
          const deadline = sleep('deadline', hour).then(() => {
            controller.abort()
          })
          if (when === 'before') await deadline
          const { signal } = controller
          await receive('note', note, { timeoutMs: 9 * hour, last: true, signal }).catch(() =>
            sleep('rest', 9 * hour),
          )
        }),
      )
      const { id } = await service.start()
      await service.bus.advance(2 * hour)
      expect(await sendSignal(service.bus, note, 'late', { job, id })).toBe('alreadyEnded')
    },
  )

  it('receives each signal that was sent before its last receive, and refuses later ones', async () => {
    await using service = await open(
      kind,
      workflow(async ({ receive, sleep }) => {
        const got: unknown[] = []
        await sleep('collect', hour)
        for (;;) {
          const answer = await receive(`drain ${String(got.length)}`, note, { timeoutMs: 0, last: true })
          if (answer.state === 'timedOut') return sleep('hand over', hour).then(() => got)
          got.push(answer.payload)
        }
      }),
    )
    const sent = await service.start()
    const send = (text: string) => sendSignal(service.bus, note, text, { job, id: sent.id })
    const answers = [await send('a'), await send('b')]
    await service.bus.advance(1.5 * hour)
    answers.push(await send('c'))
    await service.bus.advance(hour)
    expect([answers, await sent.status()]).toEqual([['sent', 'sent', 'alreadyEnded'], succeeded(['a', 'b'])])
  })
})
