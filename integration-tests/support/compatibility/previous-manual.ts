/* The manual of the previous release, whose programs must keep working. */
import { checkOutRelease, previousRelease } from './release-checkout.ts'
import { releasedExamples } from './released-examples.ts'

export const manual = await checkOutRelease(previousRelease)

/** The TypeScript blocks of its pages that match a glob pattern. */
export const examplesAt = (pages: string) => releasedExamples(manual, pages)

/** The pages whose runnable blocks need a server, or whose blocks need the Prisma client for MySQL or a project of the Nest CLI. */
export const specialPages = {
  orms: '{docs/guides/transactions,examples/orms/README}.md',
  components: 'docs/guides/components.md',
  mysql: '{docs/storages/mysql,examples/orms/mysql}.md',
  nestjs: 'docs/guides/nestjs.md',
}

/** The blocks of all pages for users, except those of the given patterns. */
export async function examplesWithout(...patterns: readonly string[]) {
  const omitted = (await Promise.all(patterns.map(examplesAt))).flat().map(({ name }) => name)
  const all = await examplesAt(
    '{README,docs/!(contributing|decisions)/**/*,packages/*/README,examples/*/*}.md',
  )
  return all.filter(({ name }) => !omitted.includes(name))
}
