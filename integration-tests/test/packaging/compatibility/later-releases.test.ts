import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from '@jest/globals'
import { comparableOutput } from '../../../support/compatibility/comparable-output.ts'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import {
  compatibilityProgram,
  entryPointsOf,
  implementationProgram,
} from '../../../support/compatibility/released-api.ts'
import { addExampleApplications, releasedExamples } from '../../../support/compatibility/released-examples.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { root } from '../../../support/readmes/pages.ts'
import { prismaClient } from '../../../support/readmes/transaction-examples.ts'
import { standaloneExamples, type Example } from '../../../support/readmes/read-examples.ts'

const second = await checkOutRelease(releases.second)
const third = await checkOutRelease(releases.third)
const fourth = await checkOutRelease(releases.fourth)
const fifth = await checkOutRelease(releases.fifth)
const sixth = await checkOutRelease(releases.sixth)

const laterReleases = [
  {
    name: 'second',
    release: second,
    entryPointCount: 28,
    withoutServices: await releasedExamples(
      second,
      '{packages/*/README,docs/how-to/!(your-transaction|bring-your-own-broker)}.md',
    ),
    withServices: await releasedExamples(second, '{README,docs/how-to/your-transaction}.md'),
  },
  {
    name: 'third',
    release: third,
    entryPointCount: 34,
    withoutServices: await releasedExamples(
      third,
      '{packages/*/README,docs/*/!(transactions|components|nestjs|custom-adapters)}.md',
    ),
    withServices: await releasedExamples(third, '{README,docs/guides/{transactions,components}}.md'),
  },
  {
    name: 'fourth',
    release: fourth,
    entryPointCount: 35,
    withoutServices: await releasedExamples(
      fourth,
      '{packages/*/README,docs/*/!(transactions|components|nestjs|custom-adapters)}.md',
    ),
    withServices: await releasedExamples(fourth, '{README,docs/guides/{transactions,components}}.md'),
  },
  {
    name: 'fifth',
    release: fifth,
    entryPointCount: 38,
    withoutServices: await releasedExamples(
      fifth,
      '{packages/*/README,docs/*/!(transactions|components|nestjs|custom-adapters)}.md',
    ),
    withServices: await releasedExamples(fifth, '{README,docs/guides/{transactions,components}}.md'),
  },
  {
    name: 'sixth',
    release: sixth,
    entryPointCount: 38,
    withoutServices: await releasedExamples(
      sixth,
      '{packages/*/README,docs/*/!(transactions|components|nestjs|custom-adapters)}.md',
    ),
    withServices: await releasedExamples(sixth, '{README,docs/guides/{transactions,components}}.md'),
  },
]

describe.each(laterReleases)(
  'the $name release',
  ({ name, release, entryPointCount, withoutServices, withServices }) => {
    async function addWrappers({ folder }: ExampleProject): Promise<void> {
      for (const file of ['contracts.ts', `${name}.ts`])
        await cp(join(root, 'integration-tests/fixtures/released-programs', file), join(folder, 'src', file))
    }

    // One project, since most of a type check goes into the packages themselves. An error names its file.
    it('has an API, examples and wrappers that type-check on the current packages', async () => {
      await using project = await createExampleProject()
      const entryPoints = entryPointsOf(release)
      expect(entryPoints).toHaveLength(entryPointCount)
      for (const entry of entryPoints) {
        const code = compatibilityProgram(entry)
        await project.add({ name: `callers/${entry.specifier}`, code })
        // Where the third release contradicts the second, it stands; UPGRADING.md lists those types.
        if (release !== second && !entry.specifier.endsWith('/internal'))
          await project.add({ name: `implementers/${entry.specifier}`, code: implementationProgram(entry) })
      }
      for (const example of [...withoutServices, ...withServices, prismaClient]) await project.add(example)
      await addExampleApplications(project, release)
      await addWrappers(project)
      await expect(project.check()).resolves.toBeUndefined()
    }, 330_000)

    it('has wrappers that type-check on its own packages', async () => {
      await using project = await createExampleProject(release.folder)
      await addWrappers(project)
      await expect(project.check()).resolves.toBeUndefined()
    }, 150_000)
  },
)

// An example runs once, however many releases have it. `docs/examples.test.ts` runs those that the manual still has.
const textOf = ({ code, output }: Example): string => JSON.stringify([code, output])
const formerExamples = new Map(
  laterReleases.flatMap(({ name, withoutServices }) =>
    withoutServices
      .filter(({ runnable }) => runnable)
      .map((example) => [textOf(example), { ...example, release: name }] as const),
  ),
)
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
