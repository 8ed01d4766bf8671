import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { program } from '../../../support/packaging/inbox-program.ts'
import { closure } from '../../../support/packaging/install-consumer.ts'
import { createInstalledProject, userEnvironment } from '../../../support/packaging/installed-project.ts'
import { packPackages } from '../../../support/packaging/pack-packages.ts'
import { createOwnedHome, type OwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const compilerOptions = { module: 'node16', target: 'es2022', strict: true, types: ['node'], outDir: 'dist' }
const files = {
  'program.ts': program,
  'main.ts': `
    import { handleOne } from './program.js'
    void handleOne().then((seen) => console.log(seen.join()))`,
  'program.test.ts': `
    import { expect, test } from 'vitest'
    import { handleOne } from './program.js'
    test('handles', async () => expect(await handleOne()).toEqual(['Pending', '7']))`,
  'tsconfig.json': JSON.stringify({ compilerOptions, files: ['main.ts'] }),
}

let home: OwnedHome

beforeAll(async () => {
  home = await createOwnedHome('litebus-toolchains-')
  const packed = await packPackages(join(home.path, 'tarballs'))
  const ours = closure(['@litebus/inbox', '@litebus/outbox', '@litebus/storage-memory'], packed)
  const tools = ['vitest', 'tsx', 'typescript@5', '@types/node@26']
  await createInstalledProject(home.path, [...ours.map(({ tarball }) => tarball), ...tools])
}, 200_000)
afterAll(async () => {
  await home[Symbol.asyncDispose]()
})

describe.each(['module', 'commonjs'])('a project of the type %s', (type) => {
  const node = (...args: readonly string[]): Promise<string> =>
    runCommand(process.execPath, args, {
      cwd: join(home.path, type),
      env: userEnvironment,
      timeoutMs: 60_000,
    })

  beforeAll(async () => {
    await mkdir(join(home.path, type))
    for (const [name, text] of Object.entries({ ...files, 'package.json': JSON.stringify({ type }) }))
      await writeFile(join(home.path, type, name), text)
  })

  test('handles a message under tsx', async () => {
    expect(await node('../node_modules/.bin/tsx', 'main.ts')).toBe('Pending,7\n')
  }, 60_000)

  test('handles a message in Vitest', async () => {
    expect(await node('../node_modules/.bin/vitest', 'run')).toContain('1 passed')
  }, 60_000)

  test('handles a message when it is compiled with module node16', async () => {
    await node('../node_modules/.bin/tsc')
    expect(await node('dist/main.js')).toBe('Pending,7\n')
  }, 60_000)
})
