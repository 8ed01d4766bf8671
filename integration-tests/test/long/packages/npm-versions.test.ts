import { mkdir, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { userEnvironment } from '../../../support/packaging/installed-project.ts'
import { writeTarballs } from '../../../support/packaging/pack-packages.ts'
import { snapshotRepository } from '../../../support/packaging/snapshot-repository.ts'
import { readPage, root } from '../../../support/readmes/pages.ts'
import { readExamples } from '../../../support/readmes/read-examples.ts'
import { cachedPackage } from '../../../support/services/cached-packages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createOwnedHome, type OwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const shop = (await readExamples(join(root, 'README.md'), 'readme')).find(
  ({ name }) => name === 'readme/shop',
)

/** The first shell block of the installation page that contains a text. */
function documentedCommands(text: string): string {
  const blocks = readPage('docs/start/installation.md').match(/(?<=^```sh\n)[^`]*/gm)
  const found = blocks?.find((block) => block.includes(text))
  if (found === undefined) throw new Error(`expected a command with ${text} in installation.md, found none`)
  return found
}

await describeWithServices('the program of the README', ['postgres'], ({ postgres }) => {
  let home: OwnedHome
  beforeAll(async () => {
    home = await createOwnedHome('litebus-npm-')
    await writeTarballs(join(home.path, 'vendor'))
    await snapshotRepository(join(home.path, 'checkout'))
  }, 200_000)
  afterAll(() => home[Symbol.asyncDispose]())

  describe.each(['11.19.1', '12.2.3'])('on npm %s', (version) => {
    test.each([
      ['tarballs', './vendor', '@litebus/'],
      ['git', 'git+file', 'litebus/'],
    ])(
      'runs after the documented install from %s',
      async (source, text, scope) => {
        await using database = await postgres.createDatabase()
        const npm = await cachedPackage('npm', version, { env: userEnvironment })
        const PATH = [join(npm, '../.bin'), userEnvironment['PATH']].join(delimiter)
        const cwd = join(home.path, `${source}-${version}`)
        const env = { ...userEnvironment, PATH, DATABASE_URL: database.url, npm_config_audit: 'false' }
        const shell = (commands: string): Promise<string> =>
          runCommand('bash', ['-ec', commands], { cwd, env, timeoutMs: 800_000 })
        await mkdir(cwd)
        await writeFile(join(cwd, 'package.json'), '{ "type": "module" }')
        await writeFile(join(cwd, 'shop.ts'), String(shop?.code).replaceAll('@litebus/', scope))
        expect(await shell('npm --version')).toBe(`${version}\n`)
        await shell(documentedCommands(text).replace('./vendor', '../vendor').replace('/path/to', home.path))
        expect(await shell('node shop.ts')).toBe(shop?.output)
      },
      900_000,
    )
  })
})
