import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { onSources } from '../../../integration-tests/support/processes/on-sources.ts'

const main = fileURLToPath(new URL('../src/main.ts', import.meta.url))

it('ends as usual when the reader of its pipe has left', async () => {
  const child = spawn(process.execPath, [...onSources, main, '--help'])
  child.stdout.destroy()
  expect(await once(child, 'close')).toEqual([0, null])
})
