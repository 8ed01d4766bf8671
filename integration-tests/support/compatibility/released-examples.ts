import { globSync } from 'node:fs'
import { cp, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ExampleProject } from '../readmes/example-project.ts'
import { linkThirdParty } from '../readmes/link-modules.ts'
import { readExamples, type Example } from '../readmes/read-examples.ts'
import type { ReleaseCheckout } from './release-checkout.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** The TypeScript blocks of the release's pages that match a glob pattern, named after the page's path. */
export async function releasedExamples(
  { folder }: ReleaseCheckout,
  pages: string,
): Promise<readonly Example[]> {
  const files = globSync(pages, { cwd: folder }).toSorted()
  const examples = await Promise.all(
    files.map((file) => readExamples(join(folder, file), file.replace(/\.md$/, '').replaceAll('/', '-'))),
  )
  if (examples.flat().length === 0) throw new Error(`expected TypeScript blocks in ${pages}, found none`)
  return examples.flat()
}

/** Copies the release's example applications to `src` of a project. */
export async function addExampleApplications(
  project: ExampleProject,
  release: ReleaseCheckout,
): Promise<void> {
  await cp(join(release.folder, 'examples'), join(project.folder, 'src'), { recursive: true })
  const application = join(project.folder, 'src/orders-and-billing')
  const modules = join(root, 'examples/orders-and-billing/node_modules')
  await linkThirdParty(modules, join(application, 'node_modules'))
  const scope = join(project.folder, 'node_modules/@litebus')
  await symlink(application, join(scope, 'example-orders-and-billing'), 'dir')
  await symlink(join(root, 'integration-tests'), join(scope, 'integration-tests'), 'dir')
}
