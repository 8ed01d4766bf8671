import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { afterEach, describe, expect, it } from '@jest/globals'
import { sleep } from '@litebus/core/adapter'
import { onSources } from '../../../integration-tests/support/processes/on-sources.ts'
import { bench, forever } from './arrange.ts'

/** A signal that nothing else in a test run listens to. */
const signal = 'SIGUSR2'

// A failed run sets the exit code, which here is that of the test process.
afterEach(() => {
  process.exitCode = undefined
})

describe('run', () => {
  it('starts, waits for a signal, stops, and leaves no listener behind', async () => {
    const { clock, events, host, part } = bench()
    const before = process.listenerCount(signal)
    const running = host([part('a')]).run([signal])
    await clock.advance(1)
    expect(events).toEqual(['start a'])
    process.emit(signal, signal)
    expect((await running).outcome).toBe('graceful')
    expect(events).toEqual(['start a', 'stop a'])
    expect(process.listenerCount(signal)).toBe(before)
  })

  it('ends with a call of stop, which runs beforeStop too', async () => {
    const { clock, events, host, part } = bench()
    const subject = host([part('a')])
    const running = subject.run({ signals: [signal], beforeStop: () => void events.push('beforeStop') })
    await clock.advance(1)
    const report = await subject.stop()
    expect(await running).toBe(report)
    expect(events).toEqual(['start a', 'beforeStop', 'stop a'])
  })

  it('forces the exit only after open HTTP requests are answered', async () => {
    const child = spawn(process.execPath, [
      ...onSources,
      fileURLToPath(new URL('http-program.ts', import.meta.url)),
    ])
    const exited = once(child, 'exit')
    const response = await fetch(`http://127.0.0.1:${String(await once(child.stdout, 'data'))}`)
    expect(await response.text()).toBe('answered')
    expect(await exited).toEqual([0, null])
  })

  it('stops the parts although beforeStop hangs', async () => {
    const { clock, events, host, part } = bench()
    const running = host([part('a')]).run({ signals: [signal], beforeStop: forever })
    await clock.advance(1)
    process.emit(signal, signal)
    await clock.advance(25_000)
    expect((await running).parts).toMatchObject([
      { name: 'beforeStop', status: 'late' },
      { status: 'stopped' },
    ])
    expect(events).toEqual(['start a', 'stop a'])
  })

  it('ignores a second signal and keeps the deadline', async () => {
    const { clock, events, host, part } = bench()
    const running = host([part('a', { stop: () => sleep(clock, 500) })]).run([signal])
    await clock.advance(1)
    process.emit(signal, signal)
    await clock.advance(100)
    process.emit(signal, signal)
    await clock.advance(400)
    expect(await running).toMatchObject({ outcome: 'graceful', elapsedMs: 500 })
    expect(events).toEqual(['start a', 'stop a'])
  })

  it('ends with a report if the program calls stop during the start', async () => {
    const { host, part } = bench()
    const subject = host([part('a'), part('b')])
    const running = subject.run([signal])
    await subject.stop()
    expect(await running).toMatchObject({ outcome: 'graceful' })
  })

  it('stops on a signal even while a part hangs in its start', async () => {
    const { clock, events, host, part } = bench()
    const running = host([part('a', { start: forever }), part('b')]).run([signal])
    await clock.advance(1)
    process.emit(signal, signal)
    expect((await running).outcome).toBe('graceful')
    expect(events).toEqual(['start a', 'stop a'])
  })

  it('throws what a part throws at its start, and leaves no listener behind', async () => {
    const { host, part } = bench()
    const before = process.listenerCount(signal)
    const subject = host([part('a', { start: () => Promise.reject(new Error('no')) })])
    await expect(subject.run([signal])).rejects.toThrow('no')
    expect(process.listenerCount(signal)).toBe(before)
  })

  it.each([
    ['cleanly', 0, 'started\nstopped\ngraceful\n'],
    ['left open', 0, 'started\nstopped\ngraceful\nended with a timer\n'],
    ['stuck', 1, 'started\nincomplete\nended with a timer\n'],
  ])('ends a real process on SIGTERM whose part stops like this: %s', async (how, exitCode, lines) => {
    const program = fileURLToPath(new URL('run-program.ts', import.meta.url))
    const child = spawn(process.execPath, [...onSources, program, how])
    let output = ''
    child.stdout.on('data', (chunk: Buffer) => {
      output += chunk.toString()
      if (output === 'started\n') child.kill('SIGTERM')
    })
    const [code] = (await once(child, 'close')) as [number | null]
    expect([code, output]).toEqual([exitCode, lines])
  })
})
