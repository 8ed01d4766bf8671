import { describe, expect, it } from '@jest/globals'
import { runCommand } from '../../../support/services/run-command.ts'

const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length

describe('a command that a service needs', () => {
  it('leaves no timer behind when it cannot be started, so that the process can end', async () => {
    const before = timers()
    await expect(runCommand('/no/such/command', [])).rejects.toMatchObject({ code: 'ENOENT' })
    expect(timers()).toBe(before)
  })

  it('is killed after its timeout', async () => {
    await expect(runCommand('sleep', ['30'], { timeoutMs: 50 })).rejects.toThrow('it was ended by SIGKILL')
  })
})
