import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { onSources } from '../../../support/processes/on-sources.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const refusal = 'run npm install @litebus/nestjs@latest @litebus/core@latest'

test.each([
  ['refuses transactional handlers of 1.0', releases.fifth, true, refusal],
  ['refuses transactional handlers of 1.1', releases.sixth, true, refusal],
  ['accepts other handlers of 1.1', releases.sixth, false, 'created'],
  ['accepts transactional handlers of 1.2', releases.seventh, true, 'created'],
  ['accepts transactional handlers of the current version', undefined, true, 'created'],
])('beside the NestJS module and its core, the bus %s', async (_, commit, transactional, printed) => {
  const folder = commit === undefined ? root : (await checkOutRelease(commit)).folder
  const program = `
    import { createBus } from '@litebus/bus'
    import { memoryStorage } from '@litebus/storage-memory'
    import { busOptionsOf } from ${JSON.stringify(`${folder}/packages/nestjs/src/bus-options.ts`)}
    const options = { contract: { name: 'refund', version: 1 }, transactional: ${String(transactional)} }
    try {
      createBus(busOptionsOf({ storage: memoryStorage() }, [{ options, call() {} }]))
      console.log('created')
    } catch (error) {
      console.log(error.message)
    }`
  const args = [...onSources, '--input-type=module', '--eval', program]
  expect(await runCommand(process.execPath, args, { cwd: `${root}/integration-tests` })).toContain(printed)
})
