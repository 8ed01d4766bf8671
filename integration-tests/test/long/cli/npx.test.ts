import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { userEnvironment } from '../../../support/packaging/installed-project.ts'
import { builtPackages, packPackages } from '../../../support/packaging/pack-packages.ts'
import { startRegistry } from '../../../support/packaging/start-registry.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

await describeWithServices('npx @litebus/cli', ['postgres'], ({ postgres }) => {
  it('works with nothing else installed', async () => {
    await using home = await createOwnedHome('litebus-npx-')
    const registry = await startRegistry(home)
    await builtPackages()
    const folder = join(home.path, 'empty')
    await mkdir(folder)
    await writeFile(join(folder, '.npmrc'), registry.settings)
    const options = { cwd: folder, env: userEnvironment, timeoutMs: 200_000 }
    for (const { tarball } of (await packPackages(join(home.path, 'tarballs'))).values())
      await runCommand('npm', ['publish', tarball, '--registry', registry.url], options)
    await using database = await postgres.createDatabase()
    await using storage = postgresStorage({ connection: database.url, listen: false, logger: silentLogger })
    await storage.schema.migrate()
    const args = ['--yes', '@litebus/cli', 'status', '--database', database.url]
    expect(await runCommand('npx', args, options)).toMatch(/^inbox +0 +0 +0 +0/m)
  }, 600_000)
})
