import { join } from 'node:path'
import { afterAll, describe, expect, it, test } from '@jest/globals'
import * as conformance from '@litebus/conformance'
import { apiProgram } from '../../../support/compatibility/api-program.ts'
import { comparableOutput } from '../../../support/compatibility/comparable-output.ts'
import { addFirstAdapters } from '../../../support/compatibility/first-adapters.ts'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { entryPointsOf } from '../../../support/compatibility/released-api.ts'
import { addExampleApplications, releasedExamples } from '../../../support/compatibility/released-examples.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'

/** Compiles only if the compiler detects each of these breaking changes. */
const brokenApi = `
import * as Now from '@litebus/core'
// @ts-expect-error: an option that is not there any more
export const backoffDelayMs: (attempt: number, options: { readonly kind: 'gone' }, random: () => number) => number = Now.backoffDelayMs
// @ts-expect-error: an answer that is another one now
export const uuidV7: () => { readonly gone: true } = Now.uuidV7
// @ts-expect-error: a name that is gone
export type { GoneOptions } from '@litebus/core'
`

const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())

const release = await checkOutRelease(releases.first)
const onRelease = resources.use(await createExampleProject(release.folder))
const project = resources.use(await createExampleProject())
const withoutServices = await releasedExamples(release, 'packages/*/README.md')
const programs = [...withoutServices, ...(await releasedExamples(release, 'README.md'))]
for (const program of programs) for (const one of [project, onRelease]) await one.add(program)
const adapters = await addFirstAdapters(project, release)

describe('programs of the first READMEs', () => {
  it('still type-check strictly, as does every use of the first API', async () => {
    const entryPoints = entryPointsOf(release)
    expect([entryPoints.length, programs.length]).toEqual([13, 18])
    for (const entry of entryPoints) {
      const name = entry.specifier.replace('@litebus/', '')
      await project.add({ name: `first-${name}.d`, code: entry.declarations })
      await project.add({ name: `api-${name}`, code: apiProgram(entry, `./first-${name}.d.ts`) })
    }
    await project.add({ name: 'api-broken', code: brokenApi })
    await addExampleApplications(project, release)
    await expect(project.check()).resolves.toBeUndefined()
  }, 150_000)

  test.each(withoutServices.filter(({ runnable }) => runnable))(
    '$name prints what it prints on the first release',
    async ({ name }) => {
      expect(comparableOutput(await project.run(name))).toEqual(comparableOutput(await onRelease.run(name)))
    },
  )
})

const firstConformance = (await import(
  join(release.folder, 'packages/conformance/src/index.ts')
)) as typeof conformance

/** Cases that have another title now. */
const renamed: Readonly<Record<string, string>> = {
  'suspects: costs every other message of a batch at most one attempt when one ends its process again and again':
    'suspects: costs every other message of a batch at most two attempts when one ends its process again and again',
}

/** Registers the current version of each case that a suite had in the first release. */
function registerFirstCases(suiteOf: (version: typeof conformance) => conformance.BoundSuite): void {
  const suite = suiteOf(conformance)
  const known = new Set(suiteOf(firstConformance).cases.map(({ title }) => renamed[title] ?? title))
  const missing = [...known].filter((title) => !suite.cases.some((one) => one.title === title))
  if (missing.length > 0)
    throw new Error(`expected every first case in ${suite.name}, found none for: ${missing.join('; ')}`)
  const cases = suite.cases.filter(({ title }) => known.has(title))
  conformance.registerSuite({ ...suite, name: `first ${suite.name}`, cases }, { describe, it })
}

registerFirstCases(({ storeConformance }) => storeConformance(adapters.store))
registerFirstCases(({ dedupConformance }) => dedupConformance(adapters.dedup))
registerFirstCases(({ transportConformance }) => transportConformance(adapters.transport))
