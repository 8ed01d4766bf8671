/* When the attempts of a message or step take place during an outage. */
import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, silentLogger as logger, type BackoffOptions } from '@litebus/core'
import { httpClients } from '../../support/http-clients.ts'
import { errorOf, LocalServers } from '../../support/local-servers.ts'

const [minute, hour] = [60_000, 3_600_000]
const contract = defineJob<number>({ name: 'ship', version: 1 })
const answer = { error: { type: 'api_error', message: 'no' } }

type Kind = 'handler' | 'step'

/** The attempts that a lasting error has caused by each of these times. Real time passes too, so they are far from any attempt. */
async function attemptsBy(times: number[], error: unknown, backoff: BackoffOptions, kind: Kind = 'handler') {
  let attempts = 0
  const fail = (): void => {
    attempts++
    throw error
  }
  const handler =
    kind === 'handler'
      ? defineHandler({ contract, backoff, handle: fail })
      : defineWorkflow({ contract, errors: {}, handle: (_, { step }) => step('ship', fail, { backoff }) })
  await using bus = await createTestBus({ logger, handlers: [handler] })
  await bus.send(contract, 1)
  const counts: number[] = []
  for (const [index, time] of times.entries()) {
    await bus.advance(time - (times[index - 1] ?? 0))
    counts.push(attempts)
  }
  return counts
}

async function refusal(status: number, headers: Record<string, string>, call = httpClients.fetch) {
  await using servers = new LocalServers()
  return await errorOf(async () => call(await servers.http(status, answer, headers)))
}

describe.each<Kind>(['handler', 'step'])('a %s', (kind) => {
  it.each<[BackoffOptions, boolean]>([
    [{}, true],
    [{ initialDelayMs: 2000 }, true],
    [{ initialDelayMs: 0 }, true],
    [{ kind: 'exponential', multiplier: 3 }, true],
    [{ maxDelayMs: minute }, false],
    [{ kind: 'fixed', initialDelayMs: minute }, false],
    [{ multiplier: 1, initialDelayMs: minute }, false],
  ])('with the backoff %j still has attempts after twelve hours: %s', async (backoff, waits) => {
    const [first = 0, last] = await attemptsBy([12 * hour, 48 * hour], await refusal(503, {}), backoff, kind)
    expect([first < 30, last]).toEqual([waits, 30])
  })

  it('keeps a long first delay as the least of all delays', async () => {
    const backoff = { initialDelayMs: hour, jitter: 'none' } as const
    // The delays are 1, 2, 4 and 8 hours, and then 16 each.
    expect(await attemptsBy([120 * hour], await refusal(503, {}), backoff, kind)).toEqual([11])
  })

  it.each<[number, Record<string, string>, BackoffOptions, number]>([
    [429, { 'retry-after': '240' }, {}, 4],
    [503, { 'retry-after': '240' }, {}, 4],
    [503, { date: 'Mon, 01 Jan 2001 10:00:00 GMT', 'retry-after': 'Mon, 01 Jan 2001 10:04:00 GMT' }, {}, 4],
    [429, { 'retry-after': '86400' }, {}, 5],
    [429, { 'retry-after': '86400' }, { maxDelayMs: hour }, 60],
    [429, { 'retry-after': '86400' }, { kind: 'fixed', initialDelayMs: 10 * minute }, 10],
    [429, { 'retry-after': '1' }, { initialDelayMs: 10 * minute }, 10],
    [429, { 'retry-after': 'soon' }, { initialDelayMs: 10 * minute }, 10],
    [500, { 'retry-after': '3600' }, { initialDelayMs: 10 * minute }, 10],
  ])(
    'after a %i with %j and the backoff %j runs again in minute %i',
    async (status, headers, backoff, due) => {
      const times = [(due - 2) * minute, (due + 1) * minute]
      expect(await attemptsBy(times, await refusal(status, headers), backoff, kind)).toEqual([1, 2])
    },
  )
})

it.each(Object.entries(httpClients))('Retry-After is found in an error of %s', async (_, call) => {
  const error = await refusal(429, { 'retry-after': '240' }, call)
  expect(await attemptsBy([2 * minute, 5 * minute], error, {})).toEqual([1, 2])
})
