import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { transportConformance } from '@litebus/conformance'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { runCommand } from '../../../support/services/run-command.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

interface JestReport {
  readonly testResults: readonly { readonly assertionResults: readonly { readonly title: string }[] }[]
}

/** Loads the conformance test of a package with a name filter that matches nothing, and returns its test titles. */
async function registeredTitles(folder: string): Promise<readonly string[]> {
  const jest = join(root, 'node_modules/jest/bin/jest.js')
  const file = `packages/${folder}/test/(brokers/)?conformance.test.ts`
  const printed = await runCommand(process.execPath, [jest, '--json', '--testNamePattern=^$', file], {
    cwd: root,
    timeoutMs: 150_000,
  })
  const { testResults } = JSON.parse(printed) as JestReport
  return testResults.flatMap(({ assertionResults }) => assertionResults.map(({ title }) => title))
}

for (const { name, package: folder, profile, services } of testedTransports) {
  await describeWithServices(`the conformance test of ${folder}`, services, () => {
    it(`registers every case that applies to ${name}`, async () => {
      const open = () => Promise.reject(new Error('expected no case to run'))
      const { cases } = transportConformance({ adapter: name, profile, open })
      const registered = await registeredTitles(folder)
      expect(cases).not.toHaveLength(0)
      expect(cases.map(({ title }) => title).filter((title) => !registered.includes(title))).toEqual([])
    }, 180_000)
  })
}
