import { expect, it } from '@jest/globals'
import { examplesWithout, manual, specialPages } from '../../../support/compatibility/previous-manual.ts'
import { addExampleApplications } from '../../../support/compatibility/released-examples.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { prismaClient } from '../../../support/readmes/transaction-examples.ts'

/** The exported names that the manual shows, by entry point. */
const documentedNames = JSON.parse(readPage('integration-tests/fixtures/documented-names.json')) as Record<
  string,
  string[]
>

// One project, since most of a type check goes into the packages themselves. An error names its file.
it('each name in the manual of the previous release is still exported, and its examples type-check', async () => {
  await using project = await createExampleProject()
  for (const [entry, names] of Object.entries(documentedNames))
    await project.add({ name: `names/${entry}`, code: `export type { ${names.join(', ')} } from '${entry}'` })
  const examples = await examplesWithout(specialPages.mysql, specialPages.nestjs)
  expect(examples.length).toBeGreaterThan(50)
  for (const example of [...examples, prismaClient]) await project.add(example)
  await addExampleApplications(project, manual)
  await expect(project.check()).resolves.toBeUndefined()
}, 330_000)
