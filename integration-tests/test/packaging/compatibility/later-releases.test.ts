import { join } from 'node:path'
import { describe, expect, it } from '@jest/globals'
import { comparableOutput } from '../../../support/compatibility/comparable-output.ts'
import {
  describeReleasedTypes,
  examplesOfRelease,
  laterReleases,
} from '../../../support/compatibility/later-releases.ts'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { compatibilityProgram, implementationProgram } from '../../../support/compatibility/released-api.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { standaloneExamples, type Example } from '../../../support/readmes/read-examples.ts'

// `last-release.test.ts` has the remaining one.
describeReleasedTypes(laterReleases.slice(0, -1))

// An example runs once, however many releases have it. `docs/examples.test.ts` runs those that the manual still has.
const textOf = ({ code, output }: Example): string => JSON.stringify([code, output])
const formerExamples = new Map<string, Example & { release: string }>()
for (const release of laterReleases) {
  const { withoutServices } = await examplesOfRelease(release)
  for (const example of withoutServices)
    if (example.runnable) formerExamples.set(textOf(example), { ...example, release })
}
for (const example of await standaloneExamples()) formerExamples.delete(textOf(example))

it.each([...formerExamples.values()])(
  'the $release release has an example $name with unchanged output',
  async (example) => {
    await using project = await createExampleProject()
    await project.add(example)
    expect(comparableOutput(await project.run(example.name))).toEqual(comparableOutput(example.output ?? ''))
  },
)

describe('a release checkout', () => {
  it('runs programs on the released packages', async () => {
    const second = await checkOutRelease(releases.second)
    await using project = await createExampleProject(second.folder)
    const code = `
      import '@litebus/bus'
      import '@litebus/cli'
      console.log(import.meta.resolve('@litebus/bus'))`
    await project.add({ name: 'resolve', code })
    expect(await project.run('resolve')).toContain(join(second.folder, 'packages/bus'))
  })

  it('says how to fetch a commit that the clone lacks', async () => {
    await expect(checkOutRelease('f'.repeat(40))).rejects.toThrow('git fetch --unshallow')
  })
})

it.each([
  ['a removed function', 'export declare function gone(): void'],
  ['a removed type', 'export type gone = string'],
  ['a removed optional member', 'export interface Logger { gone?: true }'],
  ['a changed result', 'export declare function uuidV7(): { gone: true }'],
])('the API comparison detects %s', async (_, declarations) => {
  await using project = await createExampleProject()
  await project.add({ name: 'released', code: declarations })
  const code = compatibilityProgram({ specifier: '@litebus/core', source: './released.ts', declarations })
  await project.add({ name: 'comparison', code })
  await expect(project.check()).rejects.toThrow(/comparison\.ts.*gone/)
})

it.each([
  ['a new required member', 'export interface Logger { info(): void }'],
  ['a result that has grown', 'export declare function defineContract(): { name: string }'],
  ['a widened option', "export interface WriteOptions { readonly orderingKey?: 'one' | undefined }"],
])('the comparison for implementers detects %s', async (_, declarations) => {
  await using project = await createExampleProject()
  await project.add({ name: 'released', code: declarations })
  const code = implementationProgram({ specifier: '@litebus/core', source: './released.ts', declarations })
  await project.add({ name: 'comparison', code })
  await expect(project.check()).rejects.toThrow(/comparison\.ts.*(?:missing|does not satisfy)/)
})
