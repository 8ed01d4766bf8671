import { existsSync, readdirSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { readExamples } from '../../../support/readmes/read-examples.ts'
import { prismaClient, readTransactionExamples } from '../../../support/readmes/transaction-examples.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const readmes = readdirSync(join(root, 'packages'))
  .map((name) => ({ name, file: join(root, 'packages', name, 'README.md') }))
  .filter(({ file }) => existsSync(file))
const packageExamples = (await Promise.all(readmes.map(({ name, file }) => readExamples(file, name)))).flat()
/** Pages whose code is whole programs; what a page builds step by step is run by the tests of its package. */
const pages = [
  'receive-from-anything',
  'write-a-handler',
  'test-a-handler',
  'order-and-retries',
  'change-a-contract',
  'operate',
]
const pageExamples = (
  await Promise.all(pages.map((name) => readExamples(join(root, 'docs/how-to', `${name}.md`), name)))
).flat()
const transactionExamples = await readTransactionExamples()
const rootExamples = await readExamples(join(root, 'README.md'), 'readme')

let project: ExampleProject

beforeAll(async () => {
  project = await createExampleProject()
  await Promise.all(
    [...packageExamples, ...pageExamples, ...transactionExamples, ...rootExamples].map((example) =>
      project.add(example),
    ),
  )
  await project.add(prismaClient)
})

afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

test('every block of TypeScript in a README has strict types', async () => {
  expect(packageExamples.length).toBeGreaterThanOrEqual(7)
  await expect(project.check()).resolves.toBeUndefined()
}, 150_000)

describe('each runnable block does what its README says', () => {
  const runnable = [...packageExamples, ...pageExamples].filter((example) => example.runnable)
  test.each(runnable.map((example) => [example.name, example] as const))('%s', async (name, { output }) => {
    const printed = await project.run(name)
    expect(printed).toBe(output ?? printed)
  })
})

describe('every README of a package', () => {
  test.each(readmes.map(({ name, file }) => [name, file] as const))(
    '%s says what it is and how to install it, and has an example',
    async (name, file) => {
      const text = await readFile(file, 'utf8')
      expect(text.startsWith(`# @litebus/${name}\n`)).toBe(true)
      expect(text).toMatch(/^npm install /m)
      expect(packageExamples.some((example) => example.name.replace(/-\d+$/, '') === name)).toBe(true)
    },
  )

  // The kit for tests of adapters has suites in the place of options and errors.
  test.each(
    readmes.filter(({ name }) => name !== 'conformance').map(({ name, file }) => [name, file] as const),
  )('%s names options, guarantees and errors', async (_name, file) => {
    const headings = [...(await readFile(file, 'utf8')).matchAll(/^#+ (.*)$/gm)].map(([, text]) => text)
    const wanted = ['Quick start', 'Options', 'Guarantees', 'Errors']
    expect(wanted.filter((heading) => !headings.some((text) => text?.startsWith(heading)))).toEqual([])
  })
})

describe('the how-to for transactions of libraries', () => {
  const programs = transactionExamples.filter(({ runnable }) => runnable)

  test.each(programs.map(({ name, code }) => [name, code] as const))(
    '%s takes at most 40 lines',
    (_, code) => {
      expect(code.trimEnd().split('\n').length).toBeLessThanOrEqual(40)
    },
  )
})
