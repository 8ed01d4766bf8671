import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { createAdminQueue } from '../../src/confluent/admin-queue.ts'
import { createThreadShare } from '../../src/confluent/thread-share.ts'
import type { TokenLogin } from '../../src/confluent/token-login.ts'
import { fakeConfluent } from '../support/fake-confluent.ts'

const newLogin = (): Promise<TokenLogin> => Promise.resolve({ settings: {}, exclusively: (call) => call() })

describe("calls of Confluent's client that get no answer", () => {
  it('fail with the logged cause, never overlap, and end before the disconnect', async () => {
    const clock = manualClock()
    const log: string[] = []
    const answer = Promise.withResolvers<undefined>()
    let logError: (line: string) => void = () => undefined
    const queue = createAdminQueue({
      make(onError) {
        logError = onError
        return {
          ...fakeConfluent().kafka.admin({}),
          disconnect: () => Promise.resolve(void log.push('disconnect')),
        }
      },
      newLogin,
      inThread: (work) => work(),
      limits: { clock, limitMs: 1000 },
    })
    const calls = ['first', 'second'].map((name) =>
      queue
        .call(() => {
          log.push(name)
          logError('SASL authentication error')
          return answer.promise
        })
        .catch(String),
    )
    await clock.advance(1000)
    expect(await Promise.all(calls)).toEqual(Array(2).fill('Error: SASL authentication error'))
    const closing = queue.close()
    await clock.advance(60_000)
    expect(log).toEqual(['first'])
    answer.resolve(undefined)
    await closing
    expect(log).toEqual(['first', 'disconnect'])
  })

  it('replace the client when an outage is over, and at once if a coordinator was asked', async () => {
    let disconnects = 0
    const queue = createAdminQueue({
      make: () => ({
        ...fakeConfluent().kafka.admin({}),
        disconnect: () => Promise.resolve(void (disconnects += 1)),
      }),
      newLogin,
      inThread: (work) => work(),
      limits: { clock: manualClock(), limitMs: 1000 },
    })
    const timeOut = () => Promise.reject(new Error('Local: Timed out'))
    await expect(queue.call(timeOut)).rejects.toThrow('Timed out')
    expect(disconnects).toBe(0)
    await queue.ping()
    await queue.ping()
    expect(disconnects).toBe(1)
    await expect(queue.callCoordinator(timeOut)).rejects.toThrow('Timed out')
    expect(disconnects).toBe(2)
  })

  it('are followed by a call that shares the lock, which also goes first on a new client', async () => {
    const log: string[] = []
    const answers = [false, true, true]
    const queue = createAdminQueue({
      make: () => ({
        ...fakeConfluent().kafka.admin({}),
        disconnect: () => Promise.resolve(void log.push('disconnect')),
        listTopics() {
          log.push('listTopics')
          return answers.shift() === true
            ? Promise.resolve([])
            : Promise.reject(new Error('Local: Timed out'))
        },
      }),
      newLogin,
      inThread: (work) => work(),
      limits: { clock: manualClock(), limitMs: 1000 },
    })
    for (const name of ['unsent', 'answered', 'unanswered', 'last'])
      await queue
        .call(() => {
          log.push(name)
          return name === 'unanswered' ? Promise.reject(new Error('Local: Timed out')) : Promise.resolve()
        })
        .catch(() => undefined)
    // The client is kept while it waits for its first token.
    expect(log).toEqual([
      'listTopics',
      'listTopics',
      'answered',
      'unanswered',
      'listTopics',
      'last',
      'disconnect',
    ])
  })

  it('take two of four threads per transport, and three per process', async () => {
    const answer = Promise.withResolvers<undefined>()
    const started: string[] = []
    const calls = ['a', 'b', 'c'].flatMap((transport) => {
      const inThread = createThreadShare()
      return Array.from({ length: 5 }, () =>
        inThread(() => {
          started.push(transport)
          return answer.promise
        }),
      )
    })
    await manualClock().advance(1)
    const atOnce = [...started]
    answer.resolve(undefined)
    await Promise.all(calls)
    expect([atOnce, started.length]).toEqual([['a', 'a', 'b'], 15])
  })
})
