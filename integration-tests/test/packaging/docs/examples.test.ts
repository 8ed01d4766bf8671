import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { pages, readPage } from '../../../support/readmes/pages.ts'
import { commentExamples, examplesOf, standaloneExamples } from '../../../support/readmes/read-examples.ts'
import { prismaClient, readTransactionExamples } from '../../../support/readmes/transaction-examples.ts'

/** `nestjs.test.ts` compiles and runs it in projects of the Nest CLI. */
const nestGuide = 'docs/guides/nestjs.md'
/** `mysql.test.ts` compiles them with a Prisma client for MySQL. */
const mysqlGuides = ['docs/storages/mysql.md', 'examples/orms/mysql.md']

const examples = [
  ...commentExamples(),
  ...(await examplesOf(pages.filter((page) => ![nestGuide, ...mysqlGuides].includes(page)))),
]
const runnable = await standaloneExamples()
const transactionExamples = await readTransactionExamples()

let project: ExampleProject

beforeAll(async () => {
  project = await createExampleProject()
  await Promise.all(examples.map((example) => project.add(example)))
  await project.add(prismaClient)
})

afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

test('every block of TypeScript in the documentation has strict types', async () => {
  expect(examples.length).toBeGreaterThanOrEqual(50)
  expect(examples.map(({ name }) => name)).toContain('packages-bus-src-bus-1')
  await expect(project.check()).resolves.toBeUndefined()
}, 150_000)

describe('each runnable block does what its page says', () => {
  test.each(runnable.map((example) => [example.name, example] as const))('%s', async (name, { output }) => {
    expect(await project.run(name)).toBe(output ?? '')
  })
})

test.each(pages.flatMap((page) => /^packages\/([^/]+)\/README/.exec(page)?.[1] ?? []))(
  'the README of %s has its name, an install command, an example and a link to the manual',
  (name) => {
    const text = readPage(`packages/${name}/README.md`)
    expect(text.startsWith(`# @litebus/${name}\n`)).toBe(true)
    expect(text).toMatch(/^npm install /m)
    expect(text).toMatch(/^```ts/m)
    expect(text).toContain('](../../docs/')
  },
)

describe('the guide to ORM transactions', () => {
  const programs = transactionExamples.filter(({ runnable }) => runnable)

  test.each(programs.map(({ name, code }) => [name, code] as const))(
    '%s takes at most 40 lines',
    (_, code) => {
      expect(code.trimEnd().split('\n').length).toBeLessThanOrEqual(40)
    },
  )
})
