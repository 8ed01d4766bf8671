/* The releases after the first, whose programs are all checked in the same way. */
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from '@jest/globals'
import { createExampleProject, type ExampleProject } from '../readmes/example-project.ts'
import { root } from '../readmes/pages.ts'
import { prismaClient } from '../readmes/transaction-examples.ts'
import { checkOutRelease, releases } from './release-checkout.ts'
import { compatibilityProgram, entryPointsOf, implementationProgram } from './released-api.ts'
import { addExampleApplications, releasedExamples } from './released-examples.ts'

type LaterRelease = Exclude<keyof typeof releases, 'first'>

const entryPointCounts: Readonly<Record<LaterRelease, number>> = {
  second: 28,
  third: 34,
  fourth: 35,
  fifth: 38,
  sixth: 38,
  seventh: 38,
  eighth: 39,
  ninth: 39,
  tenth: 48,
  eleventh: 48,
}

/** Oldest first. */
export const laterReleases = Object.keys(releases).slice(1) as readonly LaterRelease[]

/** The TypeScript blocks in the manual of a release. */
export async function examplesOfRelease(name: LaterRelease) {
  const release = await checkOutRelease(releases[name])
  const [withoutServices, withServices] =
    name === 'second'
      ? ['how-to/!(your-transaction|bring-your-own-broker)', 'how-to/your-transaction']
      : [
          '*/!(transactions|components|orms|nestjs|custom-adapters|mysql)',
          '{guides/{transactions,components},reference/orms}',
        ]
  return {
    withoutServices: await releasedExamples(release, `{packages/*/README,docs/${withoutServices}}.md`),
    withServices: await releasedExamples(release, `{README,docs/${withServices}}.md`),
  }
}

/** Describes the tests that programs of these releases still compile. */
export function describeReleasedTypes(names: readonly LaterRelease[]): void {
  describe.each(names)('the %s release', (name) => {
    async function addWrappers({ folder }: ExampleProject): Promise<void> {
      for (const file of ['contracts.ts', `${name}.ts`])
        await cp(join(root, 'integration-tests/fixtures/released-programs', file), join(folder, 'src', file))
    }

    // One project, since most of a type check goes into the packages themselves. An error names its file.
    it('has an API, examples and wrappers that type-check on the current packages', async () => {
      const release = await checkOutRelease(releases[name])
      await using project = await createExampleProject()
      const entryPoints = entryPointsOf(release)
      expect(entryPoints).toHaveLength(entryPointCounts[name])
      for (const entry of entryPoints) {
        const code = compatibilityProgram(entry)
        await project.add({ name: `callers/${entry.specifier}`, code })
        // Where the third release contradicts the second, it stands.
        if (name !== 'second' && !entry.specifier.endsWith('/internal'))
          await project.add({ name: `implementers/${entry.specifier}`, code: implementationProgram(entry) })
      }
      const { withoutServices, withServices } = await examplesOfRelease(name)
      for (const example of [...withoutServices, ...withServices, prismaClient]) await project.add(example)
      await addExampleApplications(project, release)
      await addWrappers(project)
      await expect(project.check()).resolves.toBeUndefined()
    }, 330_000)

    it('has wrappers that type-check on its own packages', async () => {
      const release = await checkOutRelease(releases[name])
      await using project = await createExampleProject(release.folder)
      await addWrappers(project)
      await expect(project.check()).resolves.toBeUndefined()
    }, 150_000)
  })
}
