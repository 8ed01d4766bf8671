import { copyFile, cp, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** Copies the sources of the first examples below `src` of a project, and links the packages that they import. */
export async function addFirstExamples(project: string): Promise<void> {
  await cp(join(root, 'integration-tests/fixtures/first-release/examples'), join(project, 'src'), {
    recursive: true,
  })
  const current = join(root, 'examples/orders-and-billing')
  const first = join(project, 'src/orders-and-billing')
  await copyFile(join(current, 'package.json'), join(first, 'package.json'))
  await symlink(join(current, 'node_modules'), join(first, 'node_modules'), 'dir')
  const scope = join(project, 'node_modules/@litebus')
  await symlink(first, join(scope, 'example-orders-and-billing'), 'dir')
  await symlink(join(root, 'integration-tests'), join(scope, 'integration-tests'), 'dir')
}
