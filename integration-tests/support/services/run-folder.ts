/* Files that all test files of one Jest run share, such as an extracted release. */
import { existsSync } from 'node:fs'
import { mkdtemp, realpath, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { createOwnedHome } from './owned-home.ts'

const variable = 'LITEBUS_TEST_RUN_FOLDER'

/** Creates the folder for this process and its children. Disposal removes it; so does the death of this process. */
export async function createRunFolder(): Promise<AsyncDisposable> {
  const home = await createOwnedHome('litebus-run-')
  process.env[variable] = await realpath(home.path)
  return home
}

/**
 * Returns the shared folder of this name, and fills it if no test has done so. Callers must not change it.
 * Callers that race each fill a folder, and all get the first that is complete, so none waits for a process that may die.
 */
export async function sharedFolder(name: string, fill: (folder: string) => Promise<void>): Promise<string> {
  const parent = process.env[variable]
  if (parent === undefined)
    throw new Error(`expected ${variable} to be set, found it unset: put the test into a tier with services`)
  const link = join(parent, name)
  if (!existsSync(link)) {
    const folder = await mkdtemp(`${link}-`)
    await fill(folder)
    await symlink(folder, link, 'dir').catch((error: unknown) => {
      if (!existsSync(link)) throw error
    })
  }
  return realpath(link)
}
