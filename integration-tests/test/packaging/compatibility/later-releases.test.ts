import { join } from 'node:path'
import { afterAll, describe, expect, it } from '@jest/globals'
import { comparableOutput } from '../../../support/compatibility/comparable-output.ts'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { compatibilityProgram, entryPointsOf } from '../../../support/compatibility/released-api.ts'
import { addExampleApplications, releasedExamples } from '../../../support/compatibility/released-examples.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { prismaClient } from '../../../support/readmes/transaction-examples.ts'

const release = await checkOutRelease(releases.second)
afterAll(async () => {
  await release[Symbol.asyncDispose]()
})

const withoutServices = [
  ...(await releasedExamples(release, 'packages/*/README.md')),
  ...(await releasedExamples(release, 'docs/how-to/!(your-transaction|bring-your-own-broker).md')),
]
const withServices = await releasedExamples(release, '{README,docs/how-to/your-transaction}.md')

describe('the second release', () => {
  it('has an API that the current packages still satisfy', async () => {
    await using project = await createExampleProject()
    const entryPoints = entryPointsOf(release)
    expect(entryPoints).toHaveLength(28)
    for (const entry of entryPoints)
      await project.add({ name: entry.specifier, code: compatibilityProgram(entry) })
    await expect(project.check()).resolves.toBeUndefined()
  }, 150_000)

  it('has examples that still type-check', async () => {
    await using project = await createExampleProject()
    for (const example of [...withoutServices, ...withServices, prismaClient]) await project.add(example)
    await addExampleApplications(project, release)
    await expect(project.check()).resolves.toBeUndefined()
  }, 150_000)

  it.each(withoutServices.filter(({ runnable }) => runnable))(
    'has an example $name with unchanged output',
    async (example) => {
      await using project = await createExampleProject()
      await project.add(example)
      expect(comparableOutput(await project.run(example.name))).toEqual(
        comparableOutput(example.output ?? ''),
      )
    },
  )
})

describe('a release checkout', () => {
  it('runs programs on the released packages', async () => {
    await using project = await createExampleProject(release.folder)
    const code = `
      import '@litebus/bus'
      import '@litebus/cli'
      console.log(import.meta.resolve('@litebus/bus'))`
    await project.add({ name: 'resolve', code })
    expect(await project.run('resolve')).toContain(join(release.folder, 'packages/bus'))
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
