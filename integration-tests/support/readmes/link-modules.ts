import { mkdir, readdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const sdks = fileURLToPath(new URL('../../node_modules', import.meta.url))

/** Creates `node_modules` in `project`, with the packages of `workspace` and the SDKs of the integration tests. */
export async function linkModules(project: string, workspace: string): Promise<void> {
  const modules = join(project, 'node_modules')
  await mkdir(join(modules, '@litebus'), { recursive: true })
  for (const name of await readdir(join(workspace, 'packages'))) {
    await symlink(join(workspace, 'packages', name), join(modules, '@litebus', name), 'dir')
  }
  for (const name of await readdir(sdks)) {
    if (!/^\.|^@litebus$/.test(name)) await symlink(join(sdks, name), join(modules, name), 'dir')
  }
}
