import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

test('the root declares the dependencies of all packages, because an install from git reads nothing else', async () => {
  type Ranges = Record<string, string>
  const read = async (file: string): Promise<{ dependencies?: Ranges; peerDependencies?: Ranges }> =>
    JSON.parse(await readFile(join(root, file), 'utf8')) as object
  const all = { dependencies: {} as Ranges, peerDependencies: {} as Ranges }
  for (const name of await readdir(join(root, 'packages'))) {
    const { dependencies, peerDependencies } = await read(`packages/${name}/package.json`)
    Object.assign(all.dependencies, dependencies)
    Object.assign(all.peerDependencies, peerDependencies)
  }
  // A narrower range would make npm refuse the install beside an older NestJS, even if the module is not used.
  Object.assign(all.peerDependencies, { '@nestjs/common': '*', '@nestjs/core': '*' })
  // It is large, and only `litebus contracts` needs it.
  Object.assign(all.peerDependencies, { jsoncompat: all.dependencies['jsoncompat'] })
  // The SDKs that the CLI depends on are peers of the other packages, which users install themselves.
  const foreign = (ranges: Ranges) => Object.entries(ranges).filter(([name]) => !name.startsWith('@litebus/'))
  const carried = foreign(all.dependencies).filter(([name]) => !(name in all.peerDependencies))
  const { dependencies, peerDependencies } = await read('package.json')
  expect({ dependencies, peerDependencies }).toEqual({
    dependencies: Object.fromEntries(carried),
    peerDependencies: Object.fromEntries(foreign(all.peerDependencies)),
  })
})
