import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from '@jest/globals'
import { onSources } from '../../../support/processes/on-sources.ts'

const main = fileURLToPath(new URL('../../../../examples/quickstart/src/workflow.ts', import.meta.url))

it('the example of a workflow charges once, and mails twice', async () => {
  const options = { env: { PATH: process.env['PATH'] }, timeout: 100_000 }
  const { stdout } = await promisify(execFile)(process.execPath, [...onSources, main], options)
  expect(stdout.trim().split('\n')).toEqual([
    'charging 750',
    'mailing 1.pdf, 2.pdf, 3.pdf, attempt 1',
    'mailing 1.pdf, 2.pdf, 3.pdf, attempt 2',
    'succeeded',
  ])
}, 120_000)
