import { expect, it } from '@jest/globals'
import { systemClock, type Clock } from '@litebus/core'
import type { RedrivePlan } from '@litebus/redrive'
import { inRounds } from '../src/dead-letters/rounds.ts'

/** Runs one round of five dead letters per list of notes, on a clock that advances only by waiting. */
async function run(notesByRound: readonly (readonly string[])[]) {
  const plans = notesByRound.map((notes, index) => ({
    request: {},
    groups: [{ place: 'dead', count: 5 }],
    count: 5,
    refused: [],
    refusedCount: 0,
    cutOff: index < notesByRound.length - 1 ? ['dead'] : [],
    notes,
  }))
  const plan = () => Promise.resolve(plans.shift() as unknown as RedrivePlan)
  let nowMs = 0
  const clock: Clock = {
    now: () => nowMs,
    monotonic: () => nowMs,
    schedule(delayMs, callback) {
      nowMs += delayMs
      return systemClock.schedule(0, callback)
    },
  }
  const printed: string[] = []
  const starts: number[] = []
  const err = (text: string) => void printed.push(text)
  const terminal = { out: err, err, isInteractive: false, ask: () => Promise.resolve(undefined), env: {} }
  await inRounds(await plan(), { redrive: { plan }, terminal, upTo: 99, ratePerSecond: 2, clock }, () => {
    starts.push(nowMs)
    return Promise.resolve(true)
  })
  return { printed, starts }
}

it('prints the notes of each later round', async () => {
  expect((await run([['first'], ['2 overtake'], ['2 overtake']])).printed).toEqual([
    '2 overtake',
    '2 overtake',
  ])
})

it('keeps the rate across rounds', async () => {
  expect((await run([[], [], []])).starts).toEqual([0, 2500, 5000])
})
