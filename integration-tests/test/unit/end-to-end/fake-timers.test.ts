import { afterEach, expect, it, jest } from '@jest/globals'
import { onSources } from '../../../support/processes/on-sources.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const load = () => import('../../../fixtures/fake-timers/scenario.ts')
afterEach(() => {
  jest.useRealTimers()
})

it("a test bus works under Jest's fake timers", async () => {
  const { runScenario } = await load()
  jest.useFakeTimers()
  await expect(runScenario()).resolves.toBeUndefined()
})

it('also if they were on before LiteBus was loaded', async () => {
  jest.useFakeTimers()
  await jest.isolateModulesAsync(async () => {
    await expect((await load()).runScenario()).resolves.toBeUndefined()
  })
})

it('a test bus works under the fake timers of node:test', async () => {
  const program = `
    import { mock } from 'node:test'
    import { runScenario } from '${new URL('../../../fixtures/fake-timers/scenario.ts', import.meta.url).href}'
    mock.timers.enable()
    await runScenario()
    console.log('done')`
  expect(await runCommand(process.execPath, [...onSources, '--input-type=module', '-e', program])).toBe(
    'done\n',
  )
})
