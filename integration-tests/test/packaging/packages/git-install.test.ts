import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { consoleOutput } from '../../../support/packaging/console-program.ts'
import { createInstalledProject } from '../../../support/packaging/installed-project.ts'
import {
  checkContracts,
  listDeadLetters,
  serveConsoleFrom,
} from '../../../support/packaging/installed-tools.ts'
import { builtPackages } from '../../../support/packaging/pack-packages.ts'
import { removeProjects } from '../../../support/packaging/remove-projects.ts'
import { snapshotRepository } from '../../../support/packaging/snapshot-repository.ts'
import { readQuickStart, runQuickStart } from '../../../support/readmes/quick-start.ts'
import { readmeExample, readmeExampleOnMysql } from '../../../support/readmes/readme-example.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { runCommand } from '../../../support/services/run-command.ts'

await describeWithServices('the quick start', ['postgres', 'mysql', 'rabbitmq'], (services) => {
  test('runs on an install from git, with an entry point for each package', async () => {
    using scope = new DisposableStack()
    const work = scope.adopt(await mkdtemp(join(tmpdir(), 'litebus-git-install-')), removeProjects)
    const repository = join(work, 'repository')
    await mkdir(repository)
    await snapshotRepository(repository)
    const fromGit = await createInstalledProject(join(work, 'from-git'), [
      '--allow-git=root',
      `git+file://${repository}`,
      'pg',
      'mysql2',
      'amqplib',
      'kafkajs',
      '@aws-sdk/client-sqs',
      '@azure/service-bus',
      '@opentelemetry/api',
      '@nestjs/common',
      '@nestjs/core',
    ])
    const names = (await builtPackages()).map((name) => name.replace('@litebus/', 'litebus/'))
    await fromGit.add('load-all', names.map((name) => `import '${name}'\n`).join(''))
    await fromGit.run('load-all', {})
    const { version } = JSON.parse(await readFile(join(repository, 'package.json'), 'utf8')) as {
      version: string
    }
    const litebus = join(fromGit.folder, 'node_modules/.bin/litebus')
    expect(await runCommand(process.execPath, [litebus, '--version'])).toBe(`${version}\n`)
    expect(await listDeadLetters(fromGit, services.postgres)).toBe('No dead letters.\n')
    await expect(checkContracts(fromGit)).rejects.toThrow('npm install jsoncompat')
    expect(await serveConsoleFrom(fromGit, 'litebus')).toEqual([consoleOutput, consoleOutput])
    const code = (await readQuickStart()).replaceAll('@litebus/', 'litebus/')
    expect(await runQuickStart(code, fromGit, services)).toEqual(['7'])
    expect(await readmeExample.run(fromGit, services.postgres, 'litebus')).toContain(readmeExample.output)
    expect(await readmeExampleOnMysql.run(fromGit, services.mysql, 'litebus')).toContain(readmeExample.output)

    // For MySQL, the manual installs mysql2 in place of pg.
    await rm(join(fromGit.folder, 'node_modules/pg'), { recursive: true })
    expect(await listDeadLetters(fromGit, services.mysql)).toBe('No dead letters.\n')
    await expect(listDeadLetters(fromGit, services.postgres)).rejects.toThrow('npm install pg')
  }, 1_200_000)
})
