import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, test } from '@jest/globals'
import {
  dedupConformance,
  registerSuite,
  storeConformance,
  transportConformance,
  type BoundSuite,
} from '@litebus/conformance'
import { apiProgram, firstPackages } from '../../../support/compatibility/api-program.ts'
import { memoryBinding, memoryDedupBinding } from '../../../fixtures/first-release/store-fixture.ts'
import { createToyBroker } from '../../../fixtures/first-release/toy/toy-broker.ts'
import { toyTransport } from '../../../fixtures/first-release/toy/toy-transport.ts'
import { addFirstExamples } from '../../../support/compatibility/first-examples.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'

/*
 * What was written against the first state of the packages: examples, README programs, a store, and a transport. The files
 * below `compatibility/first` are as they were, and are never changed.
 */
const first = fileURLToPath(new URL('../../../fixtures/first-release', import.meta.url))
const programs = readdirSync(`${first}/programs`).map((file) => file.replace(/\.ts$/u, ''))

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

let project: ExampleProject
beforeAll(async () => {
  project = await createExampleProject()
  for (const name of programs) {
    await project.add({ name, code: readFileSync(`${first}/programs/${name}.ts`, 'utf8') })
  }
  for (const name of firstPackages) await project.add({ name: `api-${name}`, code: apiProgram(name) })
  await project.add({ name: 'api-broken', code: brokenApi })
  await addFirstExamples(project.folder)
})
afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

describe('programs of the first READMEs', () => {
  it('still type-check strictly, as does every use of the first API', async () => {
    await expect(project.check()).resolves.toBeUndefined()
  }, 150_000)

  test.each(programs.filter((name) => name.endsWith('.run')))('%s still runs', async (name) => {
    await expect(project.run(name)).resolves.not.toBe('')
  })
})

const passed = JSON.parse(readFileSync(`${first}/cases.json`, 'utf8')) as Readonly<
  Record<'store' | 'dedup' | 'transport', readonly string[]>
>

/** Cases that have another title now. */
const renamed: Readonly<Record<string, string>> = {
  'suspects: costs every other message of a batch at most one attempt when one ends its process again and again':
    'suspects: costs every other message of a batch at most two attempts when one ends its process again and again',
}

/** The cases that a suite had in the first version. */
function casesOf(suite: BoundSuite, titles: readonly string[]): BoundSuite {
  const known = new Set(titles.map((title) => renamed[title] ?? title))
  const missing = [...known].filter((title) => !suite.cases.some((one) => one.title === title))
  if (missing.length > 0)
    throw new Error(`expected every first case in ${suite.name}, found none for: ${missing.join('; ')}`)
  return { ...suite, name: `first ${suite.name}`, cases: suite.cases.filter(({ title }) => known.has(title)) }
}

registerSuite(casesOf(storeConformance(memoryBinding), passed.store), { describe, it })
registerSuite(casesOf(dedupConformance(memoryDedupBinding), passed.dedup), { describe, it })
registerSuite(
  casesOf(
    transportConformance({
      adapter: 'toy',
      profile: {
        kinds: { plain: toyTransport(createToyBroker()).capabilitiesOf('any') },
        foreignPublisher: false,
      },
      open: () => {
        const broker = createToyBroker()
        let created = 0
        return Promise.resolve({
          createDestination() {
            created += 1
            const name = `queue-${String(created)}`
            broker.declare(name)
            return Promise.resolve({ destination: name, source: name })
          },
          connect: () => toyTransport(broker),
          count: (source) => Promise.resolve(broker.count(source)),
          deleteSource(source) {
            broker.remove(source)
            return Promise.resolve()
          },
          disrupt: {
            cutConnections() {
              broker.cut()
              return Promise.resolve()
            },
            cancelConsumers(source) {
              broker.cancel(source)
              return Promise.resolve()
            },
          },
        })
      },
    }),
    passed.transport,
  ),
  { describe, it },
)
