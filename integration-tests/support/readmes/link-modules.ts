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
  await linkThirdParty(sdks, modules)
}

/** Links everything but the LiteBus packages from one `node_modules` into another. */
export async function linkThirdParty(source: string, target: string): Promise<void> {
  await mkdir(target, { recursive: true })
  for (const name of await readdir(source)) {
    if (!/^\.|^@litebus$/.test(name)) await symlink(join(source, name), join(target, name), 'dir')
  }
}
