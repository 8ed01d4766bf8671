import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

const root = fileURLToPath(new URL('../..', import.meta.url))

test('the root asks for what the packages ask for, because an install from git reads nothing else', async () => {
  type Ranges = Record<string, string>
  const read = async (file: string): Promise<{ dependencies?: Ranges; peerDependencies?: Ranges }> =>
    JSON.parse(await readFile(join(root, file), 'utf8')) as object
  const all = { dependencies: {} as Ranges, peerDependencies: {} as Ranges }
  for (const name of await readdir(join(root, 'packages'))) {
    const { dependencies, peerDependencies } = await read(`packages/${name}/package.json`)
    Object.assign(all.dependencies, dependencies)
    Object.assign(all.peerDependencies, peerDependencies)
  }
  // What the command line brings is the user's own to install for the others.
  const foreign = Object.entries(all.dependencies).filter(
    ([name]) => !name.startsWith('@litebus/') && !(name in all.peerDependencies),
  )
  const { dependencies, peerDependencies } = await read('package.json')
  expect({ dependencies, peerDependencies }).toEqual({ ...all, dependencies: Object.fromEntries(foreign) })
})
