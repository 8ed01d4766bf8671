import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import pg from 'pg'
import { createConnectionSemaphore } from '../src/database/connection-semaphore.ts'

/** A semaphore of four slots, with work that holds its slot until it is ended. */
function arrange() {
  const clock = manualClock()
  const semaphore = createConnectionSemaphore({ pool: new pg.Pool({ max: 5 }), clock, limitMs: 1000 })
  const started: { readonly group: string; readonly end: () => void }[] = []
  const request = async (group: string, count: number): Promise<string> => {
    for (let index = 0; index < count; index += 1)
      void semaphore.within('work', () => new Promise<void>((end) => started.push({ group, end })), group)
    await clock.advance(1)
    return started.map((work) => work.group).join('')
  }
  return { semaphore, started, request }
}

it('keeps a slot for an idle group', async () => {
  const { semaphore, request } = arrange()
  semaphore.expectGroup('b')
  expect(await request('a', 9)).toBe('aaa')
  expect(await request('b', 9)).toBe('aaab')
})

it('gives a single group all slots, and freed ones to the group with the fewest', async () => {
  const { started, request } = arrange()
  expect(await request('a', 9)).toBe('aaaa')
  await request('b', 9)
  for (const { end } of started.slice(0, 3)) end()
  expect(await request('b', 0)).toBe('aaaabba')
})
