import { describe, expect, it } from '@jest/globals'
import { sendSignal } from '@litebus/bus'
import {
  hour,
  note,
  open,
  parent as job,
  succeeded,
  workflow,
} from '../../../support/storages/resumable-service.ts'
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
